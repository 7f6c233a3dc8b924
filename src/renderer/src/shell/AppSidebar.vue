<script setup lang="ts">
import { computed, watch } from 'vue'
import { useRoute } from 'vue-router'
import { runState } from '../labels/run-state.ts'
import { taskText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useRuns } from '../stores/runs.ts'
import { useTasks } from '../stores/tasks.ts'
import { useCommandItem } from '../composables/use-commands.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import AppIcon from '../components/AppIcon.vue'
import ClusterChip from './ClusterChip.vue'
import SidebarRun from './SidebarRun.vue'
import { liveLoadText } from '../../../shared/overview/listed-load.ts'

const [tasks, runs, cluster] = [useTasks(), useRuns(), useCluster()]
const { t } = useText()
const route = useRoute()
const RECENT = 5
const command = useCommandItem()
const help = (): MenuItem[] => (['manual', 'shortcuts', 'palette'] as const).map(command)

const places = computed(() => [
  { name: 'tasks' as const, count: tasks.rows.length },
  { name: 'nodes' as const, count: cluster.working },
  { name: 'history' as const, count: 0 },
  { name: 'capacity' as const, count: 0 },
  { name: 'environments' as const, count: 0 },
])
/** The *Tasks* entry stays highlighted on the screens that create and edit tasks. */
const isEditing = computed(() => ['task', 'new-task', 'record'].includes(String(route.name)))

const running = computed(() =>
  tasks.running.flatMap(({ task }) => (task.runId === null ? [] : [{ task, runId: task.runId }])),
)
const recent = computed(() => tasks.resting.filter((row) => row.recent.length > 0).slice(0, RECENT))
watch(running, (rows) => rows.forEach(({ runId }) => void runs.peek(runId).catch(() => undefined)), { immediate: true })

function loadOf(runId: string): string {
  const view = runs.views.get(runId)
  return view === undefined ? '' : liveLoadText(view, t)
}
</script>

<template>
  <nav class="side" :aria-label="t('shell.navigation')">
    <div class="brand">Stampede</div>
    <RouterLink
      v-for="{ name, count } in places"
      :key="name"
      class="place"
      :class="{ on: name === 'tasks' && isEditing }"
      :to="{ name }"
    >
      <AppIcon :name="name" />
      {{ t(`shell.${name}`) }}
      <b v-if="count > 0">{{ count }}</b>
    </RouterLink>

    <template v-if="running.length > 0">
      <h2>{{ t('shell.running') }}</h2>
      <SidebarRun
        v-for="{ task, runId } in running"
        :key="runId"
        :run-id="runId"
        :name="task.spec.name"
        :target="taskText(task.spec, t)"
      >
        {{ loadOf(runId) }}
      </SidebarRun>
    </template>
    <template v-if="recent.length > 0">
      <h2>{{ t('shell.recent') }}</h2>
      <template v-for="{ task, recent: [last] } in recent" :key="task.id">
        <SidebarRun
          v-if="last"
          :run-id="last.runId"
          :name="task.spec.name"
          :target="taskText(task.spec, t)"
          :state="runState(last)"
        />
      </template>
    </template>

    <ClusterChip />
    <RouterLink class="place" :to="{ name: 'settings' }">
      <AppIcon name="settings" />
      {{ t('shell.settings') }}
    </RouterLink>
    <ActionMenu opener="button" :label="t('shell.help')" :items="help">
      <button type="button" class="place" data-testid="help">
        <AppIcon name="info" />
        {{ t('shell.help') }}
      </button>
    </ActionMenu>
  </nav>
</template>

<style scoped>
.side {
  display: flex;
  flex-direction: column;
  gap: 2px;
  min-height: 0;
  padding: 14px 10px 10px;
  border-right: 1px solid var(--border);
  background: var(--side);
  overflow: auto;
}
.brand {
  flex: none;
  padding: 4px 10px 14px;
  font-size: 14px;
  font-weight: 650;
  letter-spacing: -0.01em;
}
.place {
  display: flex;
  min-width: 0;
  overflow: hidden;
  flex: none;
  align-items: center;
  gap: 10px;
  height: 30px;
  padding: 0 10px;
  border-radius: var(--radius-control);
  color: var(--text-2);
  white-space: nowrap;
}
.place:hover {
  color: var(--text);
}
.place b {
  margin-left: auto;
  font-size: 12px;
  font-weight: 500;
  color: var(--text-3);
}
.place:is(.router-link-active, .on) {
  background: var(--raised);
  color: var(--text);
  font-weight: 550;
}
[data-theme='light'] .place:is(.router-link-active, .on) {
  background: #fff;
  box-shadow: 0 1px 2px rgb(18 22 28 / 8%);
}
h2 {
  margin: 18px 10px 4px;
  font-size: 11px;
  line-height: 16px;
  font-weight: 400;
  color: var(--text-3);
}
/* On a phone it is a bar above the screen. The list of tasks has the runs. */
@media (max-width: 640px) {
  .side {
    flex-flow: row wrap;
    padding: 6px;
    border-right: 0;
    border-bottom: 1px solid var(--border);
  }
  .side > :is(.brand, h2, .run, .chip) {
    display: none;
  }
  .place {
    gap: 4px;
    padding: 0 6px;
  }
}
</style>
