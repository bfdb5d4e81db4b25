-- Builds the environment of scripts, and returns the functions that compile and run them.
local type, select, next, rawget, error, pcall, xpcall = type, select, next, rawget, error, pcall, xpcall
local text, integer, fail, views, readonly, check = core.text, core.integer, core.fail, core.views, core.readonly, host.check

-- Instructions between two checks of the limits. LuaHeap adapts that of the main thread, but cannot reach a coroutine's.
local SHORT_INTERVAL = 4

local globals = {
  _VERSION = 'Lua 5.1', type = type, error = error, rawequal = rawequal, getmetatable = getmetatable,
  string = readonly(strings), table = readonly(tables), math = readonly(numbers), bit = readonly(bit), struct = readonly(struct),
  cjson = readonly(cjson.lib), cmsgpack = readonly(cmsgpack), redis = readonly(redis),
}
local environment = readonly(globals)
globals._G = environment

function globals.tostring(...) return type((...)) == 'number' and text(...) or tostring(...) end

function globals.tonumber(value, base)
  if base == nil or base == 10 then return core.number(value) end
  local number = tonumber(text(value), integer(base, 2, 'tonumber'))
  return number and number * 1.0
end

function globals.assert(value, ...)
  if not value then fail(text((...)) or 'assertion failed!') end
  return value, ...
end

function globals.select(index, ...) return select(index == '#' and index or integer(index, 1, 'select'), ...) end

function globals.unpack(t, first, last)
  core.checktable(t, 1, 'unpack')
  return table.unpack(t, integer(first, 2, 'unpack', 1), integer(last, 3, 'unpack', rawlen(t)))
end

-- The content of a view never leaves this module.
function globals.next(t, key) return next(views[t] or t, key) end

function globals.pairs(t)
  core.checktable(t, 1, 'pairs')
  return views[t] and globals.next or next, t, nil
end

local function nextindex(t, i)
  local value = rawget(t, i + 1)
  if value ~= nil then return i + 1, value end
end

function globals.ipairs(t)
  core.checktable(t, 1, 'ipairs')
  if getmetatable(t) ~= nil then return nextindex, t, 0 end
  return ipairs(t)
end

function globals.rawget(t, key) return rawget(views[t] or t, key) end

function globals.rawset(t, key, value)
  if views[t] then core.refuse() end
  return rawset(t, key, value)
end

-- A finalizer would run outside the time limit, and Lua 5.1 has none for tables. Lua looks for __gc only at this moment.
function globals.setmetatable(t, metatable)
  if views[t] then core.refuse() end
  if type(metatable) ~= 'table' or rawget(metatable, '__gc') == nil then return setmetatable(t, metatable) end
  local finalizer = rawget(metatable, '__gc')
  rawset(metatable, '__gc', nil)
  setmetatable(t, metatable)
  rawset(metatable, '__gc', finalizer)
  return t
end

function globals.gcinfo() return collectgarbage('count') // 1 end

-- Options that would outlast the script have no effect.
function globals.collectgarbage(option)
  if option == 'count' then return collectgarbage('count') end
  if option == nil or option == 'collect' or option == 'step' then collectgarbage() end
  check()
  return option == 'step' or 0.0
end

-- A script that has been stopped must not survive by catching the error.
local function caught(ok, ...)
  if not ok then check() end
  return ok, ...
end

-- As in Redis, pcall returns the text of a command's error.
local function unwrapped(ok, ...)
  if ok then return ok, ... end
  check()
  local problem = ...
  return false, type(problem) == 'table' and type(rawget(problem, 'err')) == 'string' and problem.err or problem
end

function globals.pcall(...) return unwrapped(pcall(...)) end

-- The handler runs after the stack has unwound. For an error inside the hook, Lua would run it with the hook disabled.
local function handled(handler, ok, ...)
  if ok then return ok, ... end
  check()
  return false, (select(2, caught(pcall(handler, (...)))))
end

function globals.xpcall(f, handler) return handled(handler, pcall(f)) end

local coroutines = { yield = coroutine.yield, status = coroutine.status }
globals.coroutine = readonly(coroutines)

function coroutines.create(f)
  local thread = coroutine.create(f)
  debug.sethook(thread, check, '', SHORT_INTERVAL)
  return thread
end

function coroutines.resume(...) return caught(coroutine.resume(...)) end

function coroutines.running()
  local thread, ismain = coroutine.running()
  return not ismain and thread or nil
end

local function raised(ok, ...)
  if not ok then error((...), 0) end
  return ...
end

function coroutines.wrap(f)
  local thread = coroutines.create(f)
  return function(...) return raised(coroutine.resume(thread, ...)) end
end

-- Returns a function that makes a fresh closure of the source, or nil and the error. Binary chunks are refused.
local function compile(source, name)
  source = host.translate(source)
  local valid, problem = load(source, name, 't', environment)
  if not valid then return nil, problem end
  return load('local _ENV, __text = ...; return function(...) ' .. source .. '\nend', name, 't', environment)
end

function globals.loadstring(source, name)
  source = core.checkstring(source, 1, 'loadstring')
  local make, problem = compile(source, name or source)
  check()
  if not make then return nil, problem end
  return make(environment, text)
end

function globals.load(read, name)
  local pieces = {}
  for piece in read do
    if piece == '' then break end
    pieces[#pieces + 1] = piece
  end
  return globals.loadstring(table.concat(pieces), name or '=(load)')
end

setmetatable(globals, {
  __index = function(_, name) fail("Script attempted to access nonexistent global variable '%s'", tostring(name)) end,
})

local function locate(problem)
  local source, line = core.position()
  local message = type(problem) == 'table' and rawget(problem, 'err')
  if type(message) ~= 'string' then
    problem = type(problem) == 'table' and 'unknown error' or type(problem) == 'userdata' and 'userdata' or tostring(text(problem))
    message = 'ERR ' .. string.gsub(problem, '^library:%d+:', function() return source .. ':' .. line .. ':' end)
  end
  return { message = message, place = source .. ':' .. line }
end

-- An error in the handler itself, or a lack of memory, leaves a string.
local function located(problem)
  return type(problem) == 'table' and problem or { message = 'ERR ' .. tostring(problem), place = 'user_script:?' }
end

local scripts, libraries, api = {}, {}, globals.redis

-- Sets all that one run can leave behind, also if it was stopped halfway.
local function reset(redis, keys, arguments)
  globals.redis, globals.KEYS, globals.ARGV = redis, keys, arguments
  cjson.reset()
end

local function definelibrary(sha, source)
  local make, problem = compile(source, '@user_function')
  if not make then return false, 'ERR Error compiling function: ' .. problem end
  local loader, callbacks, lines = functions()
  reset(readonly(loader))
  local ok, result = xpcall(make(environment, text), locate)
  lines.complete = true
  if not ok then return false, 'ERR Error registering functions: ' .. located(result).message end
  if #lines == 0 then return false, 'ERR No functions registered' end
  libraries[sha] = callbacks
  return true, table.concat(lines, '\n')
end

-- Returns true and a library's functions, or false and an error reply.
local function define(sha, source, islibrary)
  if islibrary then return definelibrary(sha, source) end
  local make, problem = compile(source, '@user_script')
  scripts[sha] = make
  return make ~= nil, make and '' or 'ERR Error compiling script (new function): ' .. problem
end

-- Runs a script, or the named function of a library. Returns its result, or its error as an error reply.
local function run(sha, keys, arguments, seed, name)
  math.randomseed(math.tointeger(seed))
  local ok, result
  if name == '' then
    reset(api, keys, arguments)
    ok, result = xpcall(scripts[sha](environment, text), locate)
  else
    reset(api)
    ok, result = xpcall(libraries[sha][name], locate, keys, arguments)
  end
  if ok then return result end
  result = located(result)
  return { err = result.message .. ' script: ' .. (name == '' and sha or name) .. ', on @' .. result.place .. '.' }
end

debug.sethook(check, '', 1000)
return define, run
