import { createRouter, createWebHashHistory, type Router } from 'vue-router'
import CapacityView from './capacity/CapacityView.vue'
import CompareView from './compare/CompareView.vue'
import EditorView from './editor/EditorView.vue'
import EnvironmentsView from './environments/EnvironmentsView.vue'
import HistoryView from './history/HistoryView.vue'
import NodesView from './nodes/NodesView.vue'
import RecordView from './record/RecordView.vue'
import RunView from './run/RunView.vue'
import SettingsView from './settings/SettingsView.vue'
import TasksView from './tasks/TasksView.vue'

/** Uses hash history, which works from a file and behind any path, and survives a reload. */
export function createConsoleRouter(): Router {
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
        props: (route) => ({ task: typeof route.query['task'] === 'string' ? route.query['task'] : null }),
      },
      { path: '/settings', name: 'settings', component: SettingsView },
      { path: '/:rest(.*)*', redirect: { name: 'tasks' } },
    ],
  })
}
