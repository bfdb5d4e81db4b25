-- The table library of Lua 5.1. Loops are written in Lua, where the time limit applies: a small sparse table can have any length.
local type, select, next, rawlen, rawget = type, select, next, rawlen, rawget
local text, integer, checktable, fail = core.text, core.integer, core.checktable, core.fail

local lib = {}

function lib.insert(t, ...)
  checktable(t, 1, 'insert')
  local count, last = select('#', ...), rawlen(t)
  if count == 1 then
    t[last + 1] = ...
    return
  end
  if count ~= 2 then fail("wrong number of arguments to 'insert'") end
  local position, value = ...
  position = integer(position, 2, 'insert')
  for i = last, position, -1 do t[i + 1] = t[i] end
  t[position] = value
end

function lib.remove(t, position)
  checktable(t, 1, 'remove')
  local last = rawlen(t)
  position = integer(position, 2, 'remove', last)
  if position < 1 or position > last then return end
  local value = t[position]
  for i = position, last - 1 do t[i] = t[i + 1] end
  t[last] = nil
  return value
end

function lib.concat(t, separator, first, last)
  checktable(t, 1, 'concat')
  local parts, count = {}, 0
  for i = integer(first, 3, 'concat', 1), integer(last, 4, 'concat', rawlen(t)) do
    local part = text(rawget(t, i))
    if type(part) ~= 'string' then fail("invalid value (%s) at index %d in table for 'concat'", type(part), i) end
    count = count + 1
    parts[count] = part
  end
  return table.concat(parts, text(separator))
end

function lib.sort(t, before)
  table.sort(t, before == nil and function(a, b) return a < b end or function(a, b) return before(a, b) end)
end

function lib.getn(t)
  checktable(t, 1, 'getn')
  return rawlen(t) * 1.0
end

function lib.setn() fail("'setn' is obsolete") end

function lib.maxn(t)
  local max = 0.0
  for key in next, t do
    if type(key) == 'number' and key > max then max = key * 1.0 end
  end
  return max
end

function lib.foreach(t, visit)
  for key, value in next, t do
    local result = visit(key, value)
    if result ~= nil then return result end
  end
end

function lib.foreachi(t, visit)
  for i = 1, lib.getn(t) do
    local result = visit(i, rawget(t, i))
    if result ~= nil then return result end
  end
end

return lib
