-- The string library of Lua 5.1. Patterns are matched by host.find, which can be interrupted.
local type, select, pack, unpack, concat = type, select, table.pack, table.unpack, table.concat
local sub, byte, gmatch, gsub, find = string.sub, string.byte, string.gmatch, string.gsub, host.find
local text, checkstring, integer, fail = core.text, core.checkstring, core.integer, core.fail

local lib = {}

for _, name in ipairs { 'len', 'lower', 'upper', 'reverse' } do
  local native = string[name]
  lib[name] = function(s) return native(checkstring(s, 1, name)) end
end

function lib.sub(s, i, j) return sub(checkstring(s, 1, 'sub'), integer(i, 2, 'sub'), integer(j, 3, 'sub', -1)) end

function lib.byte(s, i, j)
  i = integer(i, 2, 'byte', 1)
  return byte(checkstring(s, 1, 'byte'), i, integer(j, 3, 'byte', i))
end

function lib.char(...)
  local codes = pack(...)
  for i = 1, codes.n do codes[i] = integer(codes[i], i, 'char') end
  return string.char(unpack(codes, 1, codes.n))
end

function lib.rep(s, count)
  s, count = checkstring(s, 1, 'rep'), integer(count, 2, 'rep')
  -- The native function would repeat nothing any number of times. Beyond 2^31 bytes, the memory limit has been reached anyway.
  return s == '' and s or string.rep(s, math.min(count, 0x7fffffff // #s))
end

-- No script can load the result, since binary chunks are refused.
function lib.dump(f) return string.dump(f, true) end

local conversions = { s = checkstring, q = checkstring }
for letter in gmatch('cdiouxX', '.') do conversions[letter] = integer end

function lib.format(template, ...)
  template = checkstring(template, 1, 'format')
  local values, i = pack(...), 0
  for letter in gmatch(template, '%%[-+ #0-9.]*(.?)') do
    if letter ~= '%' then
      i = i + 1
      local convert = conversions[letter]
      if convert then values[i] = convert(values[i], i + 1, 'format') end
    end
  end
  return string.format(template, unpack(values, 1, values.n))
end

local function start(s, init, name)
  init = integer(init, 3, name, 1)
  return math.max(1, math.min(init < 0 and #s + init + 1 or init, #s + 1))
end

local function captures(s, first, last, ...)
  if not first then return nil end
  if select('#', ...) == 0 then return sub(s, first, last) end
  return ...
end

function lib.find(s, pattern, init, plain)
  s, pattern = checkstring(s, 1, 'find'), checkstring(pattern, 2, 'find')
  return find(s, pattern, start(s, init, 'find'), plain or not string.find(pattern, '[%^$*+?.([%%-]'))
end

function lib.match(s, pattern, init)
  s = checkstring(s, 1, 'match')
  return captures(s, find(s, checkstring(pattern, 2, 'match'), start(s, init, 'match')))
end

function lib.gmatch(s, pattern)
  s, pattern = checkstring(s, 1, 'gmatch'), checkstring(pattern, 2, 'gmatch')
  if sub(pattern, 1, 1) == '^' then pattern = '%' .. pattern end
  local at = 1
  local function advance(first, last, ...)
    if not first then return end
    at = math.max(first, last) + 1
    return captures(s, first, last, ...)
  end
  return function() return advance(find(s, pattern, at)) end
end

lib.gfind = lib.gmatch

-- The replacement of one match, which is packed as find returned it.
local function replace(s, found, replacement)
  local whole, value = sub(s, found[1], found[2]), nil
  if found.n == 2 then found[3], found.n = whole, 3 end
  if type(replacement) == 'string' then
    return (gsub(replacement, '%%(.)', function(letter)
      local index = byte(letter) - byte('0')
      if index < 0 or index > 9 then return letter end
      return index == 0 and whole or text(found[index + 2]) or fail('invalid capture index')
    end))
  elseif type(replacement) == 'table' then
    value = replacement[found[3]]
  else
    value = replacement(unpack(found, 3, found.n))
  end
  value = text(value or whole)
  return type(value) == 'string' and value or fail('invalid replacement value (a %s)', type(value))
end

function lib.gsub(s, pattern, replacement, limit)
  s, pattern, replacement = checkstring(s, 1, 'gsub'), checkstring(pattern, 2, 'gsub'), text(replacement)
  local kind = type(replacement)
  if kind ~= 'string' and kind ~= 'table' and kind ~= 'function' then fail("bad argument #3 to 'gsub' (string/function/table expected)") end
  limit = integer(limit, 4, 'gsub', #s + 1)
  if sub(pattern, 1, 1) == '^' then limit = math.min(limit, 1) end
  local parts, copied, at, count = {}, 0, 1, 0
  while count < limit do
    local found = pack(find(s, pattern, at))
    if not found[1] then break end
    parts[2 * count + 1], parts[2 * count + 2] = sub(s, copied + 1, found[1] - 1), replace(s, found, replacement)
    copied, at, count = found[2], math.max(found[1], found[2]) + 1, count + 1
  end
  parts[2 * count + 1] = sub(s, copied + 1)
  return concat(parts), count * 1.0
end

-- Method calls on strings reach this library from now on, also in the modules.
local metatable = getmetatable('')
metatable.__index, metatable.__metatable = lib, core.locked

for event, operate in pairs {
  __add = function(a, b) return a + b end,
  __sub = function(a, b) return a - b end,
  __mul = function(a, b) return a * b end,
  __div = function(a, b) return a / b end,
  __mod = function(a, b) return a % b end,
  __pow = function(a, b) return a ^ b end,
  __unm = function(a) return -a end,
} do
  metatable[event] = function(a, b)
    local x, y = core.number(a), core.number(b)
    if x and y then return operate(x, y) end
    local other = type(b) == 'table' and debug.getmetatable(b)
    if other and rawget(other, event) then return rawget(other, event)(a, b) end
    fail('attempt to perform arithmetic on a %s value', x and type(b) or type(a))
  end
end

return lib
