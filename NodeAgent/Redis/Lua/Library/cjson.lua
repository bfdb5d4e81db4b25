-- The API of Lua CJSON 2.1. Every native pattern used here runs in linear time.
local type, next, rawget, tonumber = type, next, rawget, tonumber
local sub, find, match, gsub, format = string.sub, string.find, string.match, string.gsub, string.format
local concat, fail, null = table.concat, core.fail, host.null

local defaults = {
  encode_max_depth = 1000.0, decode_max_depth = 1000.0, encode_number_precision = 14.0, encode_keep_buffer = true,
  encode_invalid_numbers = false, decode_invalid_numbers = true, sparse_convert = false, sparse_ratio = 2.0, sparse_safe = 10.0,
}

local unescaped = { ['"'] = '"', ['\\'] = '\\', ['/'] = '/', b = '\b', f = '\f', n = '\n', r = '\r', t = '\t' }
local escaped = { ['\127'] = '\\u007f' }
for code = 0, 31 do escaped[string.char(code)] = format('\\u%04x', code) end
for letter, character in pairs(unescaped) do escaped[character] = '\\' .. letter end

local function quote(s) return '"' .. gsub(s, '[%c"\\/]', escaped) .. '"' end

local function encodenumber(number, settings)
  if number - number ~= 0 then
    if not settings.encode_invalid_numbers then fail('Cannot serialise number: must not be NaN or Inf') end
    if settings.encode_invalid_numbers == 'null' then return 'null' end
    if number ~= number then return 'nan' end
  end
  return format(settings.encode_number_precision == 14 and '%.14g' or format('%%.%dg', settings.encode_number_precision), number)
end

-- The length of a table that is to be encoded as an array, else 0.
local function arraylength(t, settings)
  local max, count = 0, 0
  for key in next, t do
    if math.type(key) ~= 'integer' or key < 1 then return 0 end
    count = count + 1
    if key > max then max = key end
  end
  if settings.sparse_ratio == 0 or max <= count * settings.sparse_ratio or max <= settings.sparse_safe then return max end
  return settings.sparse_convert and 0 or fail('Cannot serialise table: excessively sparse array')
end

local function encode(value, settings, depth)
  local kind = type(value)
  if kind == 'string' then return quote(value) end
  if kind == 'number' then return encodenumber(value, settings) end
  if kind == 'boolean' then return value and 'true' or 'false' end
  if value == nil or value == null then return 'null' end
  if kind ~= 'table' then fail('Cannot serialise %s: type not supported', kind) end
  if depth > settings.encode_max_depth then fail('Cannot serialise, excessive nesting (%d)', depth) end
  local parts, length = {}, arraylength(value, settings)
  for i = 1, length do parts[i] = encode(rawget(value, i), settings, depth + 1) end
  if length > 0 then return '[' .. concat(parts, ',') .. ']' end
  for key, item in next, value do
    if type(key) == 'number' then key = encodenumber(key, settings) end
    if type(key) ~= 'string' then fail('Cannot serialise %s: table key must be a number or string', type(key)) end
    length = length + 1
    parts[length] = quote(key) .. ':' .. encode(item, settings, depth + 1)
  end
  return '{' .. concat(parts, ',') .. '}'
end

local punctuation = {
  ['{'] = 'T_OBJ_BEGIN', ['}'] = 'T_OBJ_END', ['['] = 'T_ARR_BEGIN', [']'] = 'T_ARR_END',
  [':'] = 'T_COLON', [','] = 'T_COMMA', [''] = 'T_END',
}

-- The character that the \u escape at a position stands for, and the position after it; nil if it is invalid.
local function readunicode(json, at)
  local code = tonumber(match(json, '^\\u(%x%x%x%x)', at) or '', 16)
  if not code or code & 0xfc00 == 0xdc00 then return nil end
  if code & 0xfc00 ~= 0xd800 then return utf8.char(code), at + 6 end
  local low = tonumber(match(json, '^\\u(%x%x%x%x)', at + 6) or '', 16)
  if low and low & 0xfc00 == 0xdc00 then return utf8.char(0x10000 + ((code & 0x3ff) << 10 | low & 0x3ff)), at + 12 end
end

local function readstring(json, first)
  local at, parts = first + 1, nil
  while true do
    local plain, stop, mark = match(json, '^([^"\\\0]*)()(.?)', at)
    if mark == '"' then return 'T_STRING', first, stop + 1, parts and concat(parts) .. plain or plain end
    if mark ~= '\\' then return 'unexpected end of string', stop end
    local letter = sub(json, stop + 1, stop + 1)
    local character = unescaped[letter]
    at = stop + 2
    if letter == 'u' then character, at = readunicode(json, stop) end
    if not character then return letter == 'u' and 'invalid unicode escape code' or 'invalid escape code', stop end
    parts = parts or {}
    parts[#parts + 1] = plain .. character
  end
end

-- Returns the kind of the next token or an error, its position, the position after it, and its value.
local function readtoken(json, at, settings)
  local first, character = match(json, '^[ \t\r\n]*()(.?)', at)
  if punctuation[character] then return punctuation[character], first, first + 1 end
  if character == '"' then return readstring(json, first) end
  local word = match(json, '^[-+.%w]*', first)
  if word == 'true' or word == 'false' then return 'T_BOOLEAN', first, first + #word, word == 'true' end
  if word == 'null' then return 'T_NULL', first, first + #word, null end
  local number = character ~= '.' and core.number(word)
  if number and (settings.decode_invalid_numbers or find(word, '^-?%d') and not find(word, '^-?0[%dxX]')) then
    return 'T_NUMBER', first, first + #word, number
  end
  return find(word, '^[-%d]') and 'invalid number' or 'invalid token', first
end

local function decode(json, settings)
  local kind, first, at, value = nil, nil, 1, nil
  local function advance() kind, first, at, value = readtoken(json, at, settings) end
  local function unexpected(expected) fail('Expected %s but found %s at character %d', expected, kind, first) end

  -- Reads the value that begins with the current token, and leaves its last token as the current one.
  local function readvalue(depth)
    if value ~= nil then return value end
    local isobject = kind == 'T_OBJ_BEGIN'
    if not isobject and kind ~= 'T_ARR_BEGIN' then unexpected('value') end
    if depth > settings.decode_max_depth then fail('Found too many nested data structures (%d) at character %d', depth, first) end
    local result, close = {}, isobject and 'T_OBJ_END' or 'T_ARR_END'
    advance()
    if kind == close then return result end
    for index = 1, #json do
      local key = index
      if isobject then
        key = kind == 'T_STRING' and value or unexpected('object key string')
        advance()
        if kind ~= 'T_COLON' then unexpected('colon') end
        advance()
      end
      result[key] = readvalue(depth + 1)
      advance()
      if kind == close then return result end
      if kind ~= 'T_COMMA' then unexpected(isobject and 'comma or object end' or 'comma or array end') end
      advance()
    end
  end

  advance()
  local result = readvalue(1)
  advance()
  if kind ~= 'T_END' then unexpected('the end') end
  return result
end

local function configure(settings, name, value, low, high)
  if value ~= nil and low then
    value = core.integer(value, 1, name) * 1.0
    if value < low or value > high then fail("bad argument #1 to '%s' (expected integer between %d and %d)", name, low, high) end
  elseif value == 'on' or value == 'off' then
    value = value == 'on'
  elseif value ~= nil and type(value) ~= 'boolean' and value ~= 'null' then
    fail("bad argument #1 to '%s' (invalid option)", name)
  end
  if value ~= nil then settings[name] = value end
  return settings[name]
end

-- Returns an instance, and a function that resets its settings.
local function new()
  local lib, overridden = { null = null, _NAME = 'cjson', _VERSION = '2.1.0' }, { __index = defaults }
  local settings = setmetatable({}, overridden)
  local maxint = 0x7fffffff
  for name, range in pairs {
    encode_max_depth = { 1, maxint }, decode_max_depth = { 1, maxint }, encode_number_precision = { 1, 14 },
    encode_keep_buffer = {}, encode_invalid_numbers = {}, decode_invalid_numbers = {},
  } do
    lib[name] = function(value) return configure(settings, name, value, range[1], range[2]) end
  end
  function lib.encode_sparse_array(convert, ratio, safe)
    return configure(settings, 'sparse_convert', convert), configure(settings, 'sparse_ratio', ratio, 0, maxint),
      configure(settings, 'sparse_safe', safe, 0, maxint)
  end
  function lib.encode(...)
    if select('#', ...) ~= 1 then fail("bad argument #1 to 'encode' (expected 1 argument)") end
    return encode(..., settings, 1)
  end
  function lib.decode(json) return decode(core.checkstring(json, 1, 'decode'), settings) end
  function lib.new() return (new()) end
  return lib, function()
    if next(settings) then settings = setmetatable({}, overridden) end
  end
end

local lib, reset = new()
return { lib = lib, reset = reset }
