<script setup lang="ts">
import { joinedLoad } from '../../../shared/task/lists/joined-load.ts'
import { shownUnit } from '../../../shared/task/workload/visit-length.ts'
import { TabsContent, TabsRoot } from 'reka-ui'
import { computed, defineAsyncComponent } from 'vue'
import { scenariosText } from '../labels/scenario-load.ts'
import { taskLoadText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import ThresholdSettings from './ThresholdSettings.vue'
import AuthPage from './AuthPage.vue'
import MonitorsPage from './MonitorsPage.vue'
import TransportPage from './TransportPage.vue'
import { codeFor, isWritten } from './code/code-form.ts'
import DataTab from './data/DataTab.vue'
import VariablesTab from './data/VariablesTab.vue'
import type { Draft } from './draft/draft.ts'
import { isPageInUse } from './draft/in-use.ts'
import LoadSettings from './LoadSettings.vue'
import RateLimits from './load/RateLimits.vue'
import CardBox from '../components/CardBox.vue'
import ScenarioSelect from './scenarios/ScenarioSelect.vue'
import UserSettings from './UserSettings.vue'
import TabBar from './fields/TabBar.vue'
import { pageOf, pagesOf, pathsOfPage, type PageName } from './draft/tabs.ts'
import { prefixOf } from './tree/tree-rows.ts'
import ScenarioValues from './ScenarioValues.vue'

/**
 * The pages of the editor: one for the steps (the default slot), and the others for settings that all steps share. The
 * tab of each page shows its most important values.
 */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const YamlView = defineAsyncComponent(() => import('./YamlView.vue'))
const SharedCodePage = defineAsyncComponent(() => import('./step-code/SharedCodePage.vue'))
const names = computed(() => pagesOf(props.draft.protocol))
const tabs = computed(() =>
  names.value.map((name) => ({
    name,
    label: labelOf(name),
    note: noteOf(name),
    isWarning: name === 'transport',
    hasProblem:
      name === 'yaml' ? hasUnsavedText.value : pathsOf(name).some((path) => props.draft.problemAt(path) !== undefined),
    hasWarning: warnedPages.value.includes(name),
    isUnused: !isPageInUse(name, props.draft.form) && !(name === 'yaml' && props.draft.form.typed !== null),
  })),
)
/** While the user types, the text is only not applied yet. */
const hasUnsavedText = computed(
  () => props.draft.form.typed !== null && (props.draft.page !== 'yaml' || Boolean(props.draft.document?.error)),
)
/** Of all scenarios. */
const warnedPages = computed(() => {
  const prefixes = props.draft.form.scenarios.map((scenario) => prefixOf({ scenario }))
  return props.draft.warnings.map(({ path }) =>
    pageOf(path.slice(prefixes.find((one) => path.startsWith(one))?.length)),
  )
})
/** The open page. Falls back to the request page if the protocol lacks the selected page, as TCP lacks Auth. */
const page = computed({
  get: () => (names.value.includes(props.draft.page) ? props.draft.page : 'request'),
  set: (name) => (props.draft.page = name),
})

function pathsOf(name: PageName): readonly string[] {
  const own = name === 'sharedCode' && props.draft.scenario ? [`task.${prefixOf(props.draft)}code`] : []
  return [...pathsOfPage(name), ...own]
}

function labelOf(name: PageName): string {
  const { scenario, workload } = props.draft
  if (name === 'request') return t(scenario !== undefined || workload.stepwise ? 'editor.steps' : 'editor.request')
  return t(name === 'load' ? 'editor.loadAndThresholds' : `editor.${name}`)
}

function noteOf(name: PageName): string {
  const { form, scenario, workload, auth, transport, load, spec } = props.draft
  switch (name) {
    case 'yaml':
      return ''
    case 'request':
      if (form.scenarios.length > 0) return String(form.scenarios.flatMap(({ steps }) => steps).length)
      return workload.stepwise ? String(workload.steps.length) : ''
    case 'load':
      if (form.scenarios.length > 0) return spec === null ? '' : scenariosText(joinedLoad(spec), shownUnit(spec), t)
      return load === null
        ? ''
        : taskLoadText(load, shownUnit({ load, ...(workload.stepwise ? { steps: [] } : {}) }), t)
    case 'auth':
      return auth.type === 'none' ? '' : t(`auth.short.${auth.type}`)
    case 'transport':
      return transport.insecure ? t('editor.insecureShort') : ''
    case 'data':
      return form.data.length > 1 ? countOf(form.data) : (form.data[0]?.file.replace(/^.*[/\\]/, '') ?? '')
    case 'sharedCode': {
      const code = codeFor(form, scenario)
      const scripts = [code, ...Object.values(code.groups ?? {})].flatMap(({ before, after }) => [before, after])
      return countOf([code.shared, ...Object.values(code.modules ?? {}), ...scripts].filter(isWritten))
    }
    case 'monitors':
      return countOf(form.monitors)
    case 'variables':
      return countOf([...form.vars, ...form.env, ...form.draw])
  }
}

function countOf(entries: readonly unknown[]): string {
  return entries.length === 0 ? '' : String(entries.length)
}
</script>

<template>
  <TabsRoot v-model="page" class="pages">
    <TabBar v-model="page" class="bar" :tabs="tabs" :label="t('editor.task')" />
    <ScenarioSelect
      v-if="draft.scenario && ['load', 'variables', 'sharedCode', 'auth', 'transport'].includes(page)"
      :model-value="draft.place"
      :scenarios="draft.form.scenarios"
      @update:model-value="draft.selectScenario"
    />
    <TabsContent class="page" value="request" tabindex="-1"><slot /></TabsContent>
    <TabsContent class="page load" value="load" tabindex="-1">
      <LoadSettings :draft="draft" />
      <div class="column"><ThresholdSettings :draft="draft" /></div>
      <CardBox v-if="draft.workload.stepwise" class="whole" :title="t('tree.users')"
        ><UserSettings class="users" :draft="draft"
      /></CardBox>
      <CardBox
        v-if="draft.workload.stepwise || draft.form.rateLimits.length > 0"
        class="whole"
        :title="t('rateLimits.title')"
      >
        <div class="users"><RateLimits v-model="draft.form.rateLimits" /></div>
      </CardBox>
    </TabsContent>
    <TabsContent class="card content" value="data"
      ><DataTab :data="draft.form.data" :read-in-project="draft.path === null ? undefined : draft.saveAndShow"
    /></TabsContent>
    <TabsContent class="card content" value="variables">
      <VariablesTab
        v-model:vars="draft.form.vars"
        v-model:draw="draft.form.draw"
        :env="draft.form.env"
        :used-in="[
          draft.form.steps,
          draft.form.scenarios,
          draft.form.headers,
          draft.form.code.variables,
          draft.auth,
          draft.form.draw,
          draft.form.monitors,
        ]"
      />
      <ScenarioValues :draft="draft" />
    </TabsContent>
    <TabsContent class="page" value="sharedCode" tabindex="-1">
      <SharedCodePage v-model="draft.codePart" :context="draft" />
    </TabsContent>
    <TabsContent class="card content" value="auth">
      <AuthPage :draft="draft" />
    </TabsContent>
    <TabsContent class="card content" value="transport">
      <TransportPage :draft="draft" />
    </TabsContent>
    <TabsContent class="card content" value="monitors"><MonitorsPage :draft="draft" /></TabsContent>
    <TabsContent class="page" value="yaml" tabindex="-1"><YamlView :draft="draft" /></TabsContent>
  </TabsRoot>
</template>

<style scoped>
.pages {
  display: flex;
  flex: 1 0 auto;
  flex-direction: column;
  gap: var(--gap);
}
.pages > .bar {
  margin: -10px -16px 0;
  padding: 0 16px;
}
.page {
  display: flex;
  flex: 1 0 auto;
  flex-direction: column;
  outline: none;
}
.load {
  display: grid;
  grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
  gap: var(--gap);
  align-content: start;
  align-items: start;
}
.users {
  padding: 6px 14px 14px;
}
.whole {
  grid-column: 1 / -1;
}
.column {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  min-width: 0;
}
.content {
  flex: 1 0 auto;
  padding: 14px;
}
:is(.page, .content)[data-state='inactive'] {
  display: none;
}
</style>
