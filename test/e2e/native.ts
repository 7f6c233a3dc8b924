import type * as Electron from 'electron'
import type { ElectronApplication } from 'playwright-core'
import { until } from '../support/until.ts'

/** Watches and operates what the desktop app shows outside of its pages, from its main process. */

export interface OpenDialog {
  title?: string
  message?: string
  detail?: string
  buttons?: string[]
  defaultPath?: string
  /** It belongs to a visible window, and so stays in front of it. */
  hasParent: boolean
}

interface Native {
  /** Those that are open, with the function that answers each. */
  dialogs: Map<OpenDialog, (answer: string[]) => void>
  trays: Map<Electron.Tray, { toolTip?: string; menu?: Electron.Menu | null }>
  notifications: { title: string; body: string }[]
  /** The enabled items of each right-click menu. */
  popups: string[][]
  /** Links and folders that were handed to the system. */
  opened: string[]
  blockers: number[]
  /** The last message box, until it has really closed. The app ignores another request to quit until then. */
  box?: Promise<unknown>
  /** Each further question gets its first answer. */
  agrees: boolean
}
declare const native: Native

/** Message boxes and tray icons are really shown. Nothing can close a file dialog from inside, so it is replaced. */
export async function watchNative(app: ElectronApplication): Promise<void> {
  await app.evaluate(({ dialog, Menu, Notification, powerSaveBlocker, shell, Tray }) => {
    const lists = { notifications: [], popups: [], opened: [], blockers: [] }
    Object.assign(globalThis, { native: { dialogs: new Map(), trays: new Map(), agrees: false, ...lists } })
    const track = (args, closed?: Promise<unknown>): Promise<string[]> => {
      const { signal: _, ...options } = args.at(-1)
      const shown = { ...options, hasParent: args.length === 2 && args[0].isVisible() }
      return new Promise<string[]>((resolve) => {
        native.dialogs.set(shown, resolve)
        void closed?.then(() => resolve([]))
      }).finally(() => native.dialogs.delete(shown))
    }
    const showBox = dialog.showMessageBox.bind(dialog)
    Object.assign(dialog, {
      async showMessageBox(parent: Electron.BaseWindow, options: Electron.MessageBoxOptions) {
        if (native.agrees) return { response: 0 }
        const answered = new AbortController()
        const signal = AbortSignal.any([answered.signal, options.signal ?? answered.signal])
        const closed = showBox(parent, { ...options, signal })
        native.box = closed
        const [label] = await track([parent, options], closed)
        answered.abort()
        const { response } = await closed
        return { response: label === undefined ? response : options.buttons!.indexOf(label) }
      },
      showOpenDialog: (...args: unknown[]) => track(args).then((all) => ({ canceled: !all[0], filePaths: all })),
      showSaveDialog: (...args: unknown[]) => track(args).then(([one]) => ({ canceled: !one, filePath: one ?? '' })),
    })
    const after = (owner, name: string, note): void => {
      const original = owner[name]
      owner[name] = function (given: unknown) {
        const result = original.call(this, given)
        note(this, given, result)
        return result
      }
    }
    after(Tray.prototype, 'setToolTip', (tray, toolTip) =>
      native.trays.set(tray, { ...native.trays.get(tray), toolTip }),
    )
    after(Tray.prototype, 'setContextMenu', (tray, menu) => native.trays.set(tray, { ...native.trays.get(tray), menu }))
    after(powerSaveBlocker, 'start', (_self, _type, id) => native.blockers.push(id))
    Notification.isSupported = () => true
    Notification.prototype.show = function () {
      native.notifications.push({ title: this.title, body: this.body })
    }
    Menu.prototype.popup = function () {
      native.popups.push(this.items.filter(({ role, enabled }) => role && enabled).map(({ label }) => label))
    }
    const hand = async (target: string): Promise<void> => void native.opened.push(target)
    Object.assign(shell, { openExternal: hand, openPath: hand })
  })
}

export function nativeOf(app: ElectronApplication) {
  return app.evaluate(({ powerSaveBlocker }) => ({
    ...native,
    dialogs: [...native.dialogs.keys()],
    trays: [...native.trays]
      .filter(([tray]) => !tray.isDestroyed())
      .map(([, { toolTip, menu }]) => ({ toolTip, items: menu?.items.map(({ label }) => label) })),
    blockers: native.blockers.filter((id) => powerSaveBlocker.isStarted(id)).length,
  }))
}

export function nextDialog(app: ElectronApplication): Promise<OpenDialog> {
  return until('a dialog', async () => (await nativeOf(app)).dialogs[0])
}

/** Waits for a dialog, and answers it with the label of a button, with paths, or with nothing for Cancel. */
export async function answer(app: ElectronApplication, ...chosen: string[]): Promise<OpenDialog> {
  const dialog = await nextDialog(app)
  if (chosen.some((label) => dialog.buttons?.includes(label) === false))
    throw new Error(`"${dialog.message}" has no button ${chosen[0]}.`)
  await app.evaluate(async (_electron, given) => {
    ;[...native.dialogs.values()][0]!(given)
    await native.box
    await new Promise(setImmediate)
  }, chosen)
  return dialog
}

/** Lets the app quit whatever it is doing. */
export async function agreeToAll(app: ElectronApplication): Promise<void> {
  await app.evaluate(() => {
    native.agrees = true
    for (const [{ buttons = [] }, give] of native.dialogs) give(buttons.slice(0, 1))
  })
}

/** Chooses an item of the app's menu or of the tray icon's. */
export async function clickMenu(app: ElectronApplication, id: string): Promise<void> {
  await app.evaluate(({ Menu }, wanted) => {
    const menus = [Menu.getApplicationMenu(), ...[...native.trays.values()].map(({ menu }) => menu)]
    menus.flatMap((menu) => menu?.getMenuItemById(wanted) ?? [])[0]!.click()
  }, id)
}

/** Calls a method of the main window, which is the first that the app opens. */
export function mainWindow(app: ElectronApplication, method: keyof Electron.BrowserWindow, ...args: unknown[]) {
  return app.evaluate(({ BrowserWindow }, [name, given]) => BrowserWindow.fromId(1)![name](...given), [
    method,
    args,
  ] as const)
}

/** Asks the app to quit, as Ctrl+Q does. */
export async function quit(app: ElectronApplication): Promise<void> {
  await app.evaluate((electron) => electron.app.quit())
}
