-- The "redis" table of Redis 7.0.
local major, minor, patch = string.match(host.version, '(%d+)%.(%d+)%.(%d+)')

local lib = {
  call = host.call, pcall = host.pcall,
  LOG_DEBUG = 0.0, LOG_VERBOSE = 1.0, LOG_NOTICE = 2.0, LOG_WARNING = 3.0,
  REPL_NONE = 0.0, REPL_AOF = 1.0, REPL_SLAVE = 2.0, REPL_REPLICA = 2.0, REPL_ALL = 3.0,
  REDIS_VERSION = host.version, REDIS_VERSION_NUM = tonumber(major) * 65536.0 + tonumber(minor) * 256 + tonumber(patch),
}

local function demand(condition, message)
  if not condition then error({ err = 'ERR ' .. message }) end
end

local function isonestring(...) return select('#', ...) == 1 and type((...)) == 'string' end

local function isbetween(value, low, high) return type(value) == 'number' and value >= low and value <= high end

function lib.sha1hex(...)
  demand(select('#', ...) == 1, 'wrong number of arguments')
  local value = core.text((...))
  return host.sha1hex(type(value) == 'string' and value or '')
end

function lib.status_reply(...)
  return isonestring(...) and { ok = ... } or { err = 'ERR wrong number or type of arguments' }
end

-- The first word is the error code, unless it is the only word.
function lib.error_reply(...)
  if not isonestring(...) then return { err = 'ERR wrong number or type of arguments' } end
  local message = string.match(..., '^%-?(.*[^\r\n])') or ''
  return { err = string.find(message, ' ', 1, true) and message or 'ERR ' .. message }
end

function lib.setresp(...)
  demand(select('#', ...) == 1, 'redis.setresp() requires one argument.')
  local version = core.number((...))
  demand(version == 2 or version == 3, 'RESP version must be 2 or 3.')
  host.setresp(version)
end

-- The message is discarded: a script reaches no file.
function lib.log(level, ...)
  demand(select('#', ...) > 0, 'redis.log() requires two arguments or more.')
  demand(core.number(level), 'First argument must be a number (log level).')
  demand(isbetween(core.number(level), 0, 3), 'Invalid debug level.')
end

-- Every write is replicated, whatever a script asks for.
function lib.set_repl(...)
  demand(select('#', ...) == 1, 'redis.set_repl() requires one argument.')
  demand(isbetween(..., 0, 3), 'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.')
end

function lib.replicate_commands() return true end

-- The only user may run every command.
function lib.acl_check_cmd(name)
  demand(name ~= nil, 'Please specify at least one argument for this redis lib call')
  demand(type(name) == 'string' and host.iscommand(name), 'Invalid command passed to redis.acl_check_cmd()')
  return true
end

function lib.breakpoint() return false end

function lib.debug() end

return lib
