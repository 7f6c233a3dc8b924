<script setup lang="ts">
import { computed, nextTick, onMounted, ref, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { count } from '../../../shared/format.ts'
import { manualUrl } from '../../../shared/results/manual-links.ts'
import { demoSpec } from '../../../shared/task/demo-task.ts'
import { baseNameOf } from '../../../shared/task/data/uploads.ts'
import { useBridge } from '../stores/bridge.ts'
import AppButton from '../components/AppButton.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import { useAppearance } from '../composables/use-appearance.ts'
import { commandKeys, runCommand, useCommands } from '../composables/use-commands.ts'
import { isCommand, usePaste } from '../composables/use-paste.ts'
import { useExamples } from '../composables/use-examples.ts'
import { useStart } from '../composables/use-start.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'
import { durationLabel } from '../labels/task-text.ts'
import { thresholdLabel } from '../../../shared/results/views/labels.ts'
import { useProjectActions } from '../project/use-project.ts'
import { createReads } from '../stores/reads.ts'

/** The screen for the first start. It offers a task for the built-in demo target that runs with one key press. */
const [bridge, tasks, notices, router, { start }] = [useBridge(), useTasks(), useNotices(), useRouter(), useStart()]
const project = useProjectActions()
const { t } = useText()
const { fromClipboard, openText } = usePaste()
const settings = useSettings()
const { language, languages, theme, themes } = useAppearance()
/** The language in use. `system` is not offered. */
const shownLanguage = computed({ get: () => settings.language, set: (chosen) => (language.value = chosen) })
const examples = useExamples()
const guide = computed(() =>
  manualUrl({ page: settings.language === 'zh-CN' ? 'guide/first-test.zh-CN' : 'guide/app', anchor: '' }),
)
const button = useTemplateRef<{ $el: HTMLElement }>('button')
const demoUrl = ref('')
const url = ref('')
const starting = ref(false)

const spec = computed(() => ({
  ...demoSpec(url.value),
  ...(url.value === demoUrl.value ? {} : { name: url.value.replace(/^https?:\/\//, '') }),
}))
const plan = computed(() =>
  t('first.plan', {
    rate: count(spec.value.load.rate ?? 0),
    duration: durationLabel(spec.value.load),
    thresholds: spec.value.thresholds.map((threshold) => thresholdLabel(threshold, t)).join(t('first.and')),
  }),
)

async function run(): Promise<void> {
  if (starting.value || url.value === '') return
  starting.value = true
  try {
    const task = await tasks.create(spec.value)
    // No environment, which would send the load of the demo to another server.
    await start(task.id, task.spec.request.url, {})
  } catch (error) {
    notices.showError(error)
  }
  starting.value = false
}
async function paste(event: ClipboardEvent): Promise<void> {
  const text = event.clipboardData?.getData('text') ?? ''
  if (!isCommand(text)) return
  event.preventDefault()
  await openText(text).catch(notices.showError)
}
/** A user who has already moved to a choice on this screen would otherwise start the demo with Enter. */
function focusRun(): void {
  if (document.activeElement?.closest('.first')) return
  void nextTick(() => button.value?.$el.focus())
}

const reads = createReads()
// The demo target takes a moment to start. An address that was typed meanwhile stays.
watch(url, reads.outdate)
onMounted(() =>
  reads.read(bridge.invoke('demo.target', {}), (demo) => (url.value = demoUrl.value = demo.url), notices.showError),
)
watch(demoUrl, focusRun)
useCommands({ run })
</script>

<template>
  <div class="first">
    <section v-if="tasks.project.recent" class="examples" :aria-label="t('folder.recent')" data-testid="recent-folders">
      <header>
        <h2>{{ t('folder.recent') }}</h2>
      </header>
      <ul>
        <li v-for="path in tasks.project.recent" :key="path">
          <button type="button" class="link folder truncate" :title="path" @click="project.openRecent(path)">
            {{ baseNameOf(path) || path }} <span class="dim">{{ path }}</span>
          </button>
        </li>
      </ul>
    </section>
    <section :aria-label="t('first.title')">
      <header>
        <h1>{{ t('first.title') }}</h1>
        <div class="appearance">
          <ChoiceSelect v-model="shownLanguage" :options="languages.slice(1)" :label="t('settings.language')" />
          <ChoiceSelect v-model="theme" :options="themes" :label="t('settings.theme')" />
        </div>
      </header>
      <div class="bar">
        <span>{{ spec.request.method }}</span>
        <input
          v-model="url"
          class="mono"
          spellcheck="false"
          autocomplete="off"
          :aria-label="t('first.url')"
          data-testid="url-input"
          @keydown.enter.prevent="run"
          @paste="paste"
        />
      </div>
      <div class="launch">
        <p>{{ plan }}</p>
        <AppButton
          ref="button"
          kind="go"
          keys="↩"
          :disabled="url === '' || starting"
          data-testid="run-button"
          @click="run"
        >
          {{ t('editor.run', { duration: durationLabel(spec.load) }) }}
        </AppButton>
      </div>
      <p class="dim">{{ t(url === demoUrl ? 'first.note' : 'first.own') }}</p>
      <footer>
        {{ t('first.or') }}
        <button type="button" class="link" @click="fromClipboard">
          {{ t('first.paste') }} <kbd>{{ commandKeys('new-from-clipboard') }}</kbd>
        </button>
        <button type="button" class="link" data-testid="import" @click="runCommand('import')">
          {{ t('tasks.import') }}
        </button>
        <button type="button" class="link" data-testid="record" @click="router.push({ name: 'record' })">
          {{ t('record.title') }}
        </button>
        <button type="button" class="link" @click="router.push({ name: 'new-task' })">{{ t('first.blank') }}</button>
        <button
          v-if="tasks.project.canChoose"
          type="button"
          class="link"
          data-testid="open-folder"
          @click="project.open"
        >
          {{ t('folder.openFirst') }}
        </button>
      </footer>
    </section>
    <section class="examples" :aria-label="t('first.examples')">
      <header>
        <h2>{{ t('first.examples') }}</h2>
        <a class="link" :href="guide" target="_blank">{{ t('first.guide') }}</a>
      </header>
      <ul>
        <li v-for="example in examples" :key="example.name">
          <button type="button" class="link" :data-testid="`example-${example.name}`" @click="example.run">
            {{ example.label }}
          </button>
        </li>
      </ul>
    </section>
  </div>
</template>

<style scoped>
.first {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: 16px;
  align-items: center;
  justify-content: safe center;
  padding: 24px 0 6vh;
}
section {
  width: min(720px, 100%);
  padding: 22px 24px 18px;
  border: 1px solid var(--border);
  border-radius: 12px;
  background: var(--surface);
  box-shadow: var(--shadow);
}
header {
  display: flex;
  align-items: center;
  justify-content: space-between;
  margin-bottom: 16px;
}
h1 {
  font-size: 18px;
  line-height: 26px;
}
.bar {
  display: flex;
  align-items: center;
  height: 38px;
  border: 1px solid var(--control);
  border-radius: 8px;
  background: var(--field);
  overflow: hidden;
}
.bar:focus-within {
  border-color: var(--accent);
}
.bar span {
  padding: 0 12px;
  font-weight: 650;
}
.bar input {
  flex: 1;
  height: 100%;
  padding: 0 12px;
  border: 0;
  border-left: 1px solid var(--border-2);
  background: none;
  font-size: 13px;
  outline: none;
}
.launch {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 16px;
  margin: 14px 0 8px;
  color: var(--text-2);
}
footer {
  display: flex;
  flex-wrap: wrap;
  gap: 8px 16px;
  margin-top: 18px;
  padding-top: 14px;
  border-top: 1px solid var(--border);
  color: var(--text-3);
}
kbd {
  font: 500 11px/16px var(--font);
  color: var(--text-3);
}
.examples {
  padding: 16px 24px 12px;
  box-shadow: none;
}
.examples header {
  margin-bottom: 6px;
}
h2 {
  font-size: 14px;
}
ul {
  columns: 2;
}
li button {
  min-height: 26px;
  text-align: left;
}
.folder {
  max-width: 100%;
}
.appearance {
  display: flex;
  gap: 8px;
}
</style>
