import { onBeforeUnmount, onMounted } from 'vue'
import { useRouter } from 'vue-router'
import type { DeepLink, Opened } from '../../../shared/contract/deep-link.ts'
import type { MenuAction } from '../../../shared/contract/desktop-channels.ts'
import { AppError } from '../../../shared/errors.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { useOpenCollection } from '../composables/use-open-collection.ts'
import { useOpenFiles } from '../composables/use-open-files.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'

/**
 * The shortcut behind each menu item. The menu sends it as a key press, so that the current screen decides what to do.
 */
const SHORTCUTS: Record<Exclude<MenuAction, 'record'>, { key: string; ctrlKey?: true; shiftKey?: true }> = {
  'new-task': { key: 'n', ctrlKey: true },
  'new-from-clipboard': { key: 'v', ctrlKey: true, shiftKey: true },
  find: { key: 'f', ctrlKey: true },
  run: { key: 'Enter', ctrlKey: true },
  'try-once': { key: 'Enter', ctrlKey: true, shiftKey: true },
  'change-rate': { key: 'r' },
  span: { key: 'w' },
  scale: { key: 'l' },
  stop: { key: '.', ctrlKey: true },
  'stop-all': { key: '.', ctrlKey: true, shiftKey: true },
  report: { key: 'e', ctrlKey: true },
  baseline: { key: 'b', ctrlKey: true },
  tasks: { key: '1', ctrlKey: true },
  history: { key: '3', ctrlKey: true },
  nodes: { key: '2', ctrlKey: true },
  capacity: { key: '4', ctrlKey: true },
  settings: { key: ',', ctrlKey: true },
  palette: { key: 'k', ctrlKey: true },
  shortcuts: { key: '?' },
}

/**
 * Handles the desktop app's menu, and the links and files that the operating system passes to the app. A link or file
 * opens a filled-in form or a stored run, but never starts a run. Does nothing in a browser.
 */
export function useDesktop(): void {
  const [tasks, settings, notices, router] = [useTasks(), useSettings(), useNotices(), useRouter()]
  const [{ openTexts }, { openPath }] = [useOpenFiles(), useOpenCollection()]
  const stops: ((() => void) | undefined)[] = []
  onMounted(() => {
    stops.push(
      window.stampede?.onMenu((action) => {
        if (action === 'record') void router.push({ name: 'record' })
        else window.dispatchEvent(new KeyboardEvent('keydown', SHORTCUTS[action]))
      }),
      window.stampede?.onOpened((opened) => void open(opened)),
    )
  })
  onBeforeUnmount(() => stops.forEach((stop) => stop?.()))

  async function open(opened: readonly Opened[]): Promise<void> {
    for (const one of opened)
      if (one.kind === 'link') await openLink(one.link).catch(notices.showError)
      else if (one.kind === 'folder') await openPath(one.name, one.path)
      else if (one.kind === 'refused') notices.showError(AppError.from(one.error))
    await openTexts(opened.filter((one) => one.kind === 'file'))
  }

  async function openLink(link: DeepLink): Promise<void> {
    switch (link.to) {
      case 'task':
        tasks.pasted = { spec: requireTaskSpec(link.spec), whole: true, taken: [], skipped: [] }
        return void (await router.push({ name: 'new-task' }))
      case 'join':
        settings.offer = { address: link.address, namespace: link.namespace }
        return void (await router.push({ name: 'settings', query: { section: 'cluster' } }))
      default:
        return link satisfies never
    }
  }
}
