<script setup lang="ts">
import { computed, ref } from 'vue'
import { useRouter } from 'vue-router'
import { elapsed } from '../../../shared/format.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import AppButton from '../components/AppButton.vue'
import StatePill from '../components/StatePill.vue'
import { viewState } from '../labels/run-state.ts'
import { useJustEnded } from '../composables/use-just-ended.ts'
import { commandKeys, useCommands } from '../composables/use-commands.ts'
import { canRestoreTask, useRestoreTask } from '../composables/use-restore-task.ts'
import { useRunCommands } from '../composables/use-run-commands.ts'
import { rerunEnvironment, useRerun } from '../composables/use-start.ts'
import { useText } from '../locales/use-text.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { useTasks } from '../stores/tasks.ts'
import LoadStepper from './rates/LoadStepper.vue'
import RunProgress from './RunProgress.vue'
import ShareDialog from './ShareDialog.vue'
import StopButton from './StopButton.vue'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'
import { furtherServers } from '../../../shared/environments/reached-servers.ts'
import { isOwnLoad, variantName, variantOf } from '../../../shared/task/load/load-variant.ts'
import { mainRequest } from '../../../shared/task/steps/main-request.ts'
import { hasScenarios, scenarioNames } from '../../../shared/task/parts.ts'

/** The name, state and progress of the run, and its actions. */
const props = defineProps<{ view: RunView }>()
const [tasks, runs, handOver] = [useTasks(), useRuns(), useHandOver()]
const notices = useNotices()
const router = useRouter()
const repeat = useRerun()
const restoreTask = useRestoreTask()
const { t, sentenceText, language } = useText()

const run = computed(() => props.view.run)
const variant = computed(() => variantOf(run.value.spec))
const state = computed(() => viewState(props.view))
const live = computed(() => run.value.endedAt === null)
/** When the run ends, other buttons replace *Stop*. They ignore clicks for a moment. */
const justEnded = useJustEnded(() => live.value)
const { toggleBaseline } = useRunCommands(() => run.value)
/** The names of the scenarios. */
const scenarios = computed(() => (hasScenarios(run.value.spec) ? scenarioNames(run.value.spec) : undefined))
const request = computed(() => mainRequest(run.value.spec))
const target = computed(() => {
  const { spec, servers = [] } = run.value
  const named = scenarios.value?.join(', ') ?? request.value.url
  const further = furtherServers({ run: { servers, target: named } }).join(', ')
  if (further === '') return named
  return spec.script === undefined || hasScenarios(spec) ? further : `${named} → ${further}`
})
/** The task of the run does not exist here, for example after an import or a capacity search. */
const isTaskGone = computed(() => tasks.loaded && !tasks.rows.some(({ task }) => task.id === run.value.taskId))
const forTask = computed(() => (isTaskGone.value ? { disabled: true, title: t('tasks.gone') } : {}))
const when = computed(() => {
  const { startedAt, headline } = run.value
  const start = new Intl.DateTimeFormat(language.value, { dateStyle: 'medium', timeStyle: 'short' }).format(startedAt)
  return `${start} · ${elapsed(headline?.durationMs ?? props.view.elapsedMs)}`
})
const sharing = ref(false)
/** For *Rerun*: that of this run, whichever was chosen last on other screens. */
const environment = ref(rerunEnvironment(run.value))

async function rerun(): Promise<void> {
  if (!isTaskGone.value) await repeat(run.value, { environment: environment.value })
}
async function compare(): Promise<void> {
  try {
    const other = await runs.counterpart(run.value)
    if (other === undefined) notices.show({ level: 'info', text: t('run.nothingToCompare') }, UNDO_MS)
    else await router.push({ name: 'compare', params: { ids: `${other.id},${run.value.id}` } })
  } catch (error) {
    notices.showError(error)
  }
}
const edit = (): unknown => router.push({ name: 'task', params: { id: run.value.taskId } })
const hasEnded = (): boolean => !live.value
const hasTask = (): boolean => !isTaskGone.value
useCommands({
  run: { run: rerun, when: () => hasEnded() && hasTask() },
  compare: { run: compare, when: hasEnded },
  share: { run: () => (sharing.value = true), when: hasEnded },
  'edit-task': { run: edit, when: hasTask },
  'restore-task': { run: () => restoreTask(run.value), when: () => hasEnded() && canRestoreTask(run.value) },
  'hand-over': { run: () => (handOver.taskId = run.value.taskId), when: hasTask },
})
</script>

<template>
  <header :class="{ ended: justEnded }">
    <div class="who">
      <div class="line">
        <RouterLink class="name" :to="{ name: 'task', params: { id: run.taskId } }" :title="t('run.openTask')">
          <h1>{{ run.taskName }}</h1>
        </RouterLink>
        <StatePill
          :shape="state.shape"
          :tone="state.tone"
          :label="t(state.key, state.params)"
          data-testid="run-state"
        />
      </div>
      <div class="url truncate" :title="target">
        <template v-if="!live">{{ `${when} · ` }}</template>
        <b v-if="!isOwnLoad(variant)" data-testid="run-variant">{{ `${sentenceText(variantName(variant))} · ` }}</b>
        <b v-if="run.environment" :title="t('environments.one')" data-testid="run-environment">{{
          `${run.environment} · `
        }}</b>
        <b v-if="scenarios">{{ t('tasks.scenarios', { n: scenarios.length }) }}</b
        ><b v-else-if="run.spec.steps">{{ t('tasks.steps', { n: run.spec.steps.length }) }}</b
        ><b v-else-if="protocolOf(request.url) === 'http'">{{ request.method }}</b>
        {{ target }}
      </div>
    </div>
    <template v-if="live">
      <RunProgress :view="view" />
      <LoadStepper :view="view" />
      <StopButton :view="view" />
    </template>
    <template v-else>
      <AppButton data-testid="share-button" @click="sharing = true">{{ t('share.share') }}</AppButton>
      <AppButton data-testid="compare-button" @click="compare">{{ t('run.compare') }}</AppButton>
      <AppButton
        data-testid="baseline-button"
        :aria-pressed="run.baseline === true"
        :title="run.baseline ? t('history.unsetBaseline') : commandKeys('baseline')"
        @click="toggleBaseline"
      >
        {{ run.baseline ? `★ ${t('history.baseline')}` : t('history.setBaseline') }}
      </AppButton>
      <AppButton v-bind="forTask" @click="edit">
        {{ t('run.edit') }}
      </AppButton>
      <AppButton
        v-if="canRestoreTask(run)"
        :title="t('restore.title')"
        data-testid="restore-task"
        @click="restoreTask(run)"
      >
        {{ t('restore.command') }}
      </AppButton>
      <EnvironmentSelect v-if="!isTaskGone" v-model="environment" />
      <AppButton v-bind="forTask" kind="go" :keys="commandKeys('run')" data-testid="rerun-button" @click="rerun">
        {{ t('run.rerun') }}
      </AppButton>
    </template>
    <ShareDialog v-model:open="sharing" :ids="[run.id]" />
  </header>
</template>

<style scoped>
header {
  display: flex;
  align-items: center;
  gap: 8px;
  flex: none;
  padding-top: 12px;
}
.ended > button {
  pointer-events: none;
}
.who {
  flex: 1;
  min-width: 0;
}
.line {
  display: flex;
  align-items: center;
  gap: 8px;
  min-width: 0;
}
.name {
  min-width: 0;
  overflow-wrap: anywhere;
  color: inherit;
  border-radius: 3px;
}
.name:hover {
  text-decoration: underline;
  text-decoration-color: var(--text-3);
}
.url {
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
.url b {
  color: var(--text);
  font-weight: 600;
}
@media (max-width: 1200px) {
  header {
    flex-wrap: wrap;
  }
  .who {
    flex-basis: 100%;
  }
}
</style>
