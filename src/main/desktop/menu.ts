import { BrowserWindow, Menu, type MenuItemConstructorOptions } from 'electron'
import { CHANNELS, type MenuAction } from '../../shared/contract/desktop-channels.ts'
import type { Words } from './words.ts'

type Item = MenuItemConstructorOptions

const SEPARATOR: Item = { type: 'separator' }

/** Menu items that need the main process; the page has no shortcut for them. */
interface SystemActions {
  /** Lets the user choose files, and opens them. */
  openFiles: () => void
  /** Lets the user choose the folder of a collection. */
  importFolder: () => void
  openFolder: () => void
  closeFolder: () => void
  showData: () => void
  showManual: () => void
  /** Only on macOS. On other systems, the installer sets up the command line. */
  installCommand: () => void
}

export function setMenu(text: Words, system: SystemActions): void {
  Menu.setApplicationMenu(Menu.buildFromTemplate(menusOf(text, system, process.platform === 'darwin')))
}

/** Uses Electron's roles where possible, so that the Edit shortcuts work everywhere. */
export function menusOf(text: Words, system: SystemActions, mac: boolean): Item[] {
  return [
    ...(mac ? [appMenu(text, system)] : []),
    fileMenu(text, system, mac),
    editMenu(text),
    runMenu(text),
    viewMenu(text),
    windowMenu(text, mac),
    {
      role: 'help',
      label: text.help,
      submenu: [
        { id: 'manual', label: text.manual, accelerator: 'F1', click: system.showManual },
        action(text.shortcuts, undefined, 'shortcuts'),
        { id: 'show-data', label: text.dataFolder, click: system.showData },
        ...(mac ? [] : [SEPARATOR, role(text, 'about')]),
      ],
    },
  ]
}

function appMenu(text: Words, { installCommand }: SystemActions): Item {
  return {
    role: 'appMenu',
    submenu: [
      role(text, 'about'),
      SEPARATOR,
      action(text.settings, 'Cmd+,', 'settings'),
      { id: 'install-command', label: text.installCommand, click: installCommand },
      SEPARATOR,
      role(text, 'services'),
      SEPARATOR,
      role(text, 'hide'),
      role(text, 'hideOthers'),
      role(text, 'unhide'),
      SEPARATOR,
      role(text, 'quit'),
    ],
  }
}

function fileMenu(
  text: Words,
  { openFiles, importFolder, openFolder, closeFolder }: SystemActions,
  mac: boolean,
): Item {
  const own: Item[] = [
    action(text.newTask, 'CmdOrCtrl+N', 'new-task'),
    action(text.newFromClipboard, 'CmdOrCtrl+Shift+V', 'new-from-clipboard'),
    action(text.record, undefined, 'record'),
    { id: 'open-files', label: text.openFile, accelerator: 'CmdOrCtrl+O', click: openFiles },
    { id: 'import-folder', label: text.importFolder, click: importFolder },
    { id: 'open-folder', label: text.openFolder, accelerator: 'CmdOrCtrl+Shift+O', click: openFolder },
    { id: 'close-folder', label: text.closeFolder, click: closeFolder },
    SEPARATOR,
    action(text.report, 'CmdOrCtrl+E', 'report'),
    SEPARATOR,
  ]
  const rest: Item[] = mac
    ? [role(text, 'close')]
    : [action(text.settings, 'Ctrl+,', 'settings'), SEPARATOR, role(text, 'close'), role(text, 'quit')]
  return { label: text.file, submenu: [...own, ...rest] }
}

function editMenu(text: Words): Item {
  return {
    label: text.edit,
    submenu: [
      role(text, 'undo'),
      role(text, 'redo'),
      SEPARATOR,
      role(text, 'cut'),
      role(text, 'copy'),
      role(text, 'paste'),
      role(text, 'selectAll'),
      SEPARATOR,
      action(text.find, 'CmdOrCtrl+F', 'find'),
    ],
  }
}

function runMenu(text: Words): Item {
  return {
    label: text.run,
    submenu: [
      action(text.start, 'CmdOrCtrl+Enter', 'run'),
      action(text.tryOnce, 'CmdOrCtrl+Shift+Enter', 'try-once'),
      SEPARATOR,
      action(text.changeRate, undefined, 'change-rate'),
      action(text.stop, 'CmdOrCtrl+.', 'stop'),
      action(text.stopAll, 'CmdOrCtrl+Shift+.', 'stop-all'),
      SEPARATOR,
      action(text.baseline, 'CmdOrCtrl+B', 'baseline'),
    ],
  }
}

function viewMenu(text: Words): Item {
  return {
    label: text.view,
    submenu: [
      action(text.tasks, 'CmdOrCtrl+1', 'tasks'),
      action(text.nodes, 'CmdOrCtrl+2', 'nodes'),
      action(text.history, 'CmdOrCtrl+3', 'history'),
      action(text.capacity, 'CmdOrCtrl+4', 'capacity'),
      action(text.palette, 'CmdOrCtrl+K', 'palette'),
      SEPARATOR,
      action(text.span, undefined, 'span'),
      action(text.scale, undefined, 'scale'),
      SEPARATOR,
      role(text, 'resetZoom'),
      role(text, 'zoomIn'),
      role(text, 'zoomOut'),
      SEPARATOR,
      role(text, 'togglefullscreen'),
      role(text, 'toggleDevTools'),
    ],
  }
}

function windowMenu(text: Words, mac: boolean): Item {
  const rest = mac ? [role(text, 'zoom'), SEPARATOR, role(text, 'front')] : [role(text, 'close')]
  return { ...role(text, 'windowMenu'), submenu: [role(text, 'minimize'), ...rest] }
}

function role(text: Words, name: keyof Words['roles']): Item {
  return { role: name, label: text.roles[name] }
}

/**
 * A menu item that sends an action to the page. Its shortcut is shown but not registered, because the page handles the
 * keys itself.
 */
function action(label: string, accelerator: string | undefined, name: MenuAction): Item {
  const click: Item['click'] = (_item, window) => {
    if (window instanceof BrowserWindow) window.webContents.send(CHANNELS.menu, name)
  }
  return { id: name, label, click, registerAccelerator: false, ...(accelerator === undefined ? {} : { accelerator }) }
}
