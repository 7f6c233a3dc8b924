import { createPinia } from 'pinia'
import { createApp, watchEffect, type App as VueApp } from 'vue'
import { createRouter, createWebHashHistory, type Router } from 'vue-router'
import { detectClusterChange } from './stores/cluster.ts'
import { leaveKeysToInputMethod } from './composables/use-keys.ts'
import App from './shell/App.vue'
import { BRIDGE, type ScreenBridge } from './stores/bridge.ts'
import { createTexts } from './locales/use-text.ts'
import CapacityView from './capacity/CapacityView.vue'
import SearchComparison from './capacity/SearchComparison.vue'
import CompareView from './compare/CompareView.vue'
import EditorView from './editor/EditorView.vue'
import EnvironmentsView from './environments/EnvironmentsView.vue'
import HistoryView from './history/HistoryView.vue'
import NodesView from './nodes/NodesView.vue'
import RecordView from './record/RecordView.vue'
import RunView from './run/RunView.vue'
import SettingsView from './settings/SettingsView.vue'
import TasksView from './tasks/TasksView.vue'
import { useSettings } from './stores/settings.ts'

/** Creates the Vue app, which sends its commands through `bridge`. Used by the desktop app, the browser and tests. */
export function createConsole(bridge: ScreenBridge): { app: VueApp; router: Router } {
  const app = createApp(App)
  const router = createConsoleRouter()
  const texts = createTexts('en')
  leaveKeysToInputMethod()
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  app.use(texts)
  app.use(router)
  app.runWithContext(() => followSettings((language) => (texts.global.locale.value = language)))
  bridge.on(
    'cluster:changed',
    detectClusterChange(() => location.reload()),
  )
  return { app, router }
}

/** Applies the user's theme and language, or else the system's, to the document whenever they change. */
function followSettings(setLocale: (language: 'en' | 'zh-CN') => void): void {
  const settings = useSettings()
  const dark = matchMedia('(prefers-color-scheme: dark)')
  settings.systemDark = dark.matches
  dark.addEventListener('change', () => (settings.systemDark = dark.matches))
  settings.systemLanguage = navigator.language
  watchEffect(() => (document.documentElement.dataset.theme = settings.theme))
  watchEffect(() => {
    document.documentElement.lang = settings.language
    setLocale(settings.language)
  })
}

function textIn(query: unknown): string | null {
  return typeof query === 'string' ? query : null
}

/** Uses hash history, which works from a file and behind any path, and survives a reload. */
function createConsoleRouter(): Router {
  return createRouter({
    history: createWebHashHistory(),
    routes: [
      { path: '/', redirect: { name: 'tasks' } },
      { path: '/tasks', name: 'tasks', component: TasksView },
      { path: '/tasks/new', name: 'new-task', component: EditorView, props: { id: null } },
      { path: '/tasks/:id', name: 'task', component: EditorView, props: true },
      { path: '/record', name: 'record', component: RecordView },
      { path: '/runs/:id', name: 'run', component: RunView, props: true },
      { path: '/history', name: 'history', component: HistoryView },
      {
        path: '/compare/:ids',
        name: 'compare',
        component: CompareView,
        props: ({ params }) => ({ ids: String(params['ids']).split(',').slice(0, 4) }),
      },
      { path: '/environments', name: 'environments', component: EnvironmentsView },
      { path: '/nodes', name: 'nodes', component: NodesView },
      {
        path: '/capacity',
        name: 'capacity',
        component: CapacityView,
        props: (route) => ({ task: textIn(route.query['task']), search: textIn(route.query['search']) }),
      },
      { path: '/capacity/:before/:after', name: 'compare-searches', component: SearchComparison, props: true },
      { path: '/settings', name: 'settings', component: SettingsView },
      { path: '/:rest(.*)*', redirect: { name: 'tasks' } },
    ],
  })
}
