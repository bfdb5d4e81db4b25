-- redis.register_function. Returns a function that makes the "redis" table of one library's top level.
local FLAGS = { 'no-writes', 'allow-oom', 'allow-stale', 'no-cluster', 'allow-cross-slot-keys' }
local MAX_FUNCTIONS, MAX_TEXT = 1024, 1024

local function demand(condition, message)
  if not condition then error({ err = 'ERR ' .. message }) end
end

local function flagsof(given)
  demand(type(given) == 'table', 'flags argument to redis.register_function must be a table representing function flags')
  local wanted, flags = {}, {}
  for _, flag in ipairs(given) do wanted[flag] = true end
  for _, flag in ipairs(FLAGS) do
    if wanted[flag] then flags[#flags + 1], wanted[flag] = flag, nil end
  end
  demand(next(wanted) == nil, 'unknown flag given')
  return table.concat(flags, ',')
end

-- Returns that table, the callbacks by name, and the lines that LuaFunction reads.
return function()
  local api, callbacks, lines, taken = { log = redis.log }, {}, {}, {}
  for name, value in pairs(redis) do
    if type(value) ~= 'function' then api[name] = value end
  end

  function api.register_function(name, callback)
    demand(not lines.complete, 'redis.register_function can only be called on FUNCTION LOAD command')
    local named = type(name) == 'table' and name or { function_name = name, callback = callback }
    local description = named.description
    name, callback = named.function_name, named.callback
    demand(type(name) == 'string', 'redis.register_function must get a function name argument')
    demand(type(callback) == 'function', 'redis.register_function must get a callback argument')
    demand(description == nil or type(description) == 'string', 'description argument given to redis.register_function must be a string')
    demand(#lines < MAX_FUNCTIONS and #name + #(description or '') <= MAX_TEXT,
      'A library can have ' .. MAX_FUNCTIONS .. ' functions, each with ' .. MAX_TEXT .. ' bytes of name and description')
    demand(string.find(name, '^[%w_]+$'),
      'Function names can only contain letters, numbers, or underscores(_) and must be at least one character long')
    demand(not taken[string.lower(name)], 'Function already exists in the library')
    local line = name .. ' ' .. flagsof(named.flags or {})
    taken[string.lower(name)], callbacks[name] = true, callback
    lines[#lines + 1] = description and line .. ' ' .. string.gsub(description, '\n', ' ') or line
  end

  return api, callbacks, lines
end
