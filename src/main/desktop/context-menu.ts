import { app, BrowserWindow, Menu, type ContextMenuParams, type MenuItemConstructorOptions } from 'electron'
import type { Words } from './words.ts'

/** Gives all pages that open from here on a right-click menu for text. Electron has none of its own. */
export function addContextMenus(words: () => Words): void {
  app.on('web-contents-created', (_created, contents) => {
    contents.on('context-menu', (_event, clicked) => {
      const items = itemsFor(clicked, words())
      const window = BrowserWindow.fromWebContents(contents)
      if (items.length > 0 && window !== null) Menu.buildFromTemplate(items).popup({ window })
    })
  })
}

function itemsFor(
  { isEditable, selectionText, editFlags }: ContextMenuParams,
  { roles }: Words,
): MenuItemConstructorOptions[] {
  const item = (role: keyof Words['roles'], enabled: boolean): MenuItemConstructorOptions => ({
    role,
    label: roles[role],
    enabled,
  })
  if (!isEditable) return selectionText === '' ? [] : [item('copy', editFlags.canCopy)]
  return [
    item('undo', editFlags.canUndo),
    item('redo', editFlags.canRedo),
    { type: 'separator' },
    item('cut', editFlags.canCut),
    item('copy', editFlags.canCopy),
    item('paste', editFlags.canPaste),
    item('selectAll', editFlags.canSelectAll),
  ]
}
