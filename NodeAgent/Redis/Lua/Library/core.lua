-- What the other modules share: Lua 5.1's conversions, error positions and read-only tables.
local type, tonumber, select, error = type, tonumber, select, error
local format, lower, match, tointeger, getinfo = string.format, string.lower, string.match, math.tointeger, debug.getinfo

local core = {}

-- The source and line of the innermost script frame. The line is unknown if a tail call has replaced that frame.
function core.position()
  for level = 2, 50 do
    local frame = getinfo(level, 'Sl')
    if not frame then break end
    if frame.currentline > 0 and frame.source ~= '=library' then return frame.short_src, frame.currentline end
  end
  return 'user_script', '?'
end

function core.fail(message, ...)
  local source, line = core.position()
  error(format('%s:%s: %s', source, line, select('#', ...) > 0 and format(message, ...) or message), 0)
end

-- Managed code raises its errors through this table.
debug.getregistry().raiser = setmetatable({}, {
  __close = function(raiser)
    if type(raiser[1]) == 'string' then core.fail(raiser[1]) end
    error(raiser[1])
  end,
})

-- A number as a string; any other value unchanged.
function core.text(value)
  if type(value) == 'number' then return format('%.14g', value) end
  return value
end

local special = { inf = math.huge, infinity = math.huge, nan = -(0.0 / 0.0) }

-- A number or a numeric string as a float, else nil. As C's strtod does, it reads "inf" and "nan".
function core.number(value)
  local number = tonumber(value)
  if number then return number * 1.0 end
  if type(value) ~= 'string' or #value > 16 then return nil end
  local sign, word = match(value, '^%s*([-+]?)(%a+)%s*$')
  number = word and special[lower(word)]
  return number and sign == '-' and -number or number
end

function core.badargument(index, name, expected, value)
  core.fail("bad argument #%d to '%s' (%s expected, got %s)", index, name, expected, type(value))
end

function core.checknumber(value, index, name)
  return core.number(value) or core.badargument(index, name, 'number', value)
end

function core.checkstring(value, index, name)
  if type(value) == 'string' then return value end
  return type(value) == 'number' and core.text(value) or core.badargument(index, name, 'string', value)
end

function core.checktable(value, index, name)
  if type(value) ~= 'table' then core.badargument(index, name, 'table', value) end
end

-- An integer argument, truncated as by a C cast.
function core.integer(value, index, name, default)
  if value == nil and default then return default end
  local integer = value and tointeger(value)
  if integer then return integer end
  local number = core.checknumber(value, index, name)
  return tointeger(number < 0 and -(-number // 1) or number // 1) or math.mininteger
end

-- Scripts share one Lua state, so they get only read-only views of its tables. This maps each view to its content.
core.views = setmetatable({}, { __mode = 'k' })

function core.refuse() core.fail('Attempt to modify a readonly table') end

function core.readonly(content)
  local view = setmetatable({}, { __index = content, __newindex = core.refuse, __metatable = core.locked })
  core.views[view] = content
  return view
end

-- What getmetatable returns for a view or a string.
core.locked = core.readonly({})
getmetatable(core.locked).__metatable = core.locked

return core
