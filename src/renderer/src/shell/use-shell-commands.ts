import { useRouter } from 'vue-router'
import { manualUrl } from '../../../shared/results/manual-links.ts'
import { useCommandItems, useCommands } from '../composables/use-commands.ts'
import { useExamples } from '../composables/use-examples.ts'
import { usePaste } from '../composables/use-paste.ts'
import { useText } from '../locales/use-text.ts'
import { useProjectActions } from '../project/use-project.ts'
import { useBin } from '../stores/bin.ts'
import { useBridge } from '../stores/bridge.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'

/** Offers the commands that work on every screen. */
export function useShellCommands(): void {
  const [router, bridge, notices, settings, tasks] = [useRouter(), useBridge(), useNotices(), useSettings(), useTasks()]
  const [{ fromClipboard }, project, examples, { t }] = [usePaste(), useProjectActions(), useExamples(), useText()]
  const go = (name: string) => (): unknown => router.push({ name })

  /** If a new task is already open, the query `again` makes the editor start another one. */
  function newTask(): void {
    const again = router.currentRoute.value.name === 'new-task' ? { query: { again: String(Date.now()) } } : {}
    void router.push({ name: 'new-task', ...again })
  }
  async function chooseRuns(): Promise<void> {
    await router.push({ name: 'history' })
    notices.show({ level: 'info', text: t('history.compareHint') }, UNDO_MS)
  }

  useCommands({
    'new-task': newTask,
    'new-from-clipboard': fromClipboard,
    record: go('record'),
    'open-folder': { run: project.open, when: () => tasks.project.canChoose },
    'close-folder': { run: project.close, when: () => tasks.project.canChoose && tasks.project.folder !== null },
    'stop-all': () => bridge.invoke('run.stopAll', {}).catch(notices.showError),
    compare: chooseRuns,
    tasks: go('tasks'),
    bin: () => router.push({ name: 'tasks' }).then(() => (useBin().isOpen = true)),
    nodes: go('nodes'),
    history: go('history'),
    capacity: go('capacity'),
    environments: go('environments'),
    settings: go('settings'),
    theme: () => settings.change({ theme: settings.theme === 'dark' ? 'light' : 'dark' }),
    language: () => settings.change({ language: settings.language === 'en' ? 'zh-CN' : 'en' }),
    manual: () => window.open(manualUrl(), '_blank', 'noopener'),
    'show-data': { run: () => window.stampede?.showData(), when: () => window.stampede !== undefined },
  })
  useCommandItems(() => examples.value.map(({ label, run }) => ({ label: t('palette.example', { name: label }), run })))
}
