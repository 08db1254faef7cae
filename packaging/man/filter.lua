-- Pandoc's filter for the man pages, which share their text with the pages in docs.

-- A heading that is a link stands for the section that it points to.
local function include(heading)
  local link = heading.content[1]
  if link.t ~= "Link" then return nil end
  local path, id = link.target:match("(.*)#(.*)")
  local file = assert(io.open(pandoc.path.directory(PANDOC_SCRIPT_FILE) .. "/" .. path))
  file:read("l") -- skips the title, which a section may repeat
  local page = pandoc.read(file:read("a"), "gfm")
  file:close()
  local section, level = pandoc.List({ heading }), nil
  for _, block in ipairs(page.blocks) do
    if level and block.t == "Header" then
      if block.level <= level then break end
      block.level = 2
    end
    if level then
      section:insert(block)
    elseif block.t == "Header" and block.identifier == id then
      level = block.level
    end
  end
  assert(level, "no such section: " .. link.target)
  return section
end

-- A terminal is too narrow for the tables, so each row becomes a paragraph under its first cell.
local function definitions(wide)
  local simple, inlines = pandoc.utils.to_simple_table(wide), pandoc.utils.blocks_to_inlines
  return pandoc.DefinitionList(simple.rows:map(function(row)
    local text = pandoc.List()
    for column = 2, #row - 1 do
      text:extend(inlines(simple.headers[column]) .. { pandoc.Str(": ") })
      text:extend(inlines(row[column]) .. { pandoc.Str("."), pandoc.Space() })
    end
    return { inlines(row[1]), { { pandoc.Plain(text .. inlines(row[#row])) } } }
  end))
end

local function capitals(heading)
  if heading.level > 1 then return nil end
  return pandoc.Header(1, pandoc.utils.stringify(heading):upper())
end

-- A link that only leads to a guide is of no use in a terminal.
local function without_guide(link)
  return pandoc.utils.stringify(link) == "Guide" and {} or nil
end

return {
  { Header = include },
  { Link = without_guide },
  {
    Table = definitions,
    Header = capitals,
    Link = function(link) return link.content end,
    Code = function(code) return pandoc.Strong(pandoc.Str(code.text)) end,
  },
}
