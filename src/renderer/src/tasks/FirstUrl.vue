<script setup lang="ts">
import { computed, nextTick, onMounted, reactive, ref, useTemplateRef, watch } from 'vue'
import { parseDuration } from '../../../shared/duration.ts'
import { thresholdLabel } from '../../../shared/results/views/labels.ts'
import { demoSpec } from '../../../shared/task/demo-task.ts'
import { requireParsed } from '../../../shared/task/schema/task-schema.ts'
import AppButton from '../components/AppButton.vue'
import FieldFrame from '../components/FieldFrame.vue'
import { useCommands } from '../composables/use-commands.ts'
import { isCommand, usePaste } from '../composables/use-paste.ts'
import { useStart } from '../composables/use-start.ts'
import { durationText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { createReads } from '../stores/reads.ts'
import { useTasks } from '../stores/tasks.ts'
import { firstRate, firstTask, type FirstForm } from './first-task.ts'

/** One URL with its load. It begins as a task for the built-in demo target, which runs with one key press. */
const [bridge, tasks, notices, { start }, { openText }] = [
  useBridge(),
  useTasks(),
  useNotices(),
  useStart(),
  usePaste(),
]
const { t, messageText } = useText()
const button = useTemplateRef<{ $el: HTMLElement }>('button')
const field = useTemplateRef<HTMLInputElement>('field')
const demo = demoSpec('')
const demoUrl = ref('')
const form = reactive<FirstForm>({ url: '', rate: null, duration: demo.load.duration ?? '' })
const starting = ref(false)
const wasTried = ref(false)

const isDemo = computed(() => form.url === demoUrl.value)
const rate = computed({ get: () => firstRate(form, demoUrl.value), set: (text) => (form.rate = text) })
const parsed = computed(() => firstTask(form, demoUrl.value))
const problem = computed(() => (wasTried.value && !parsed.value.ok ? parsed.value.problems[0] : undefined))
const thresholds = computed(() => demo.thresholds.map((one) => thresholdLabel(one, t)).join(t('first.and')))
const runLabel = computed(() => {
  const ms = parseDuration(form.duration)
  return ms === null ? t('tasks.run') : t('editor.run', { duration: durationText(ms) })
})

async function run(): Promise<void> {
  if (starting.value || form.url.trim() === '') return
  wasTried.value = true
  if (!parsed.value.ok) return
  starting.value = true
  try {
    const task = await tasks.create(requireParsed(parsed.value))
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
function focusRun(): void {
  void nextTick(() => button.value?.$el.focus())
}
function askForUrl(): void {
  wasTried.value = false
  // Otherwise the address of a demo target that is still starting would land in the field.
  reads.outdate()
  if (isDemo.value) form.url = ''
  field.value?.focus()
}

const reads = createReads()
function useDemo(): void {
  void reads.read(
    bridge.invoke('demo.target', {}),
    ({ url }) => {
      form.url = demoUrl.value = url
      // A user who has moved to a choice on this screen would otherwise start the demo with Enter.
      if (!document.activeElement?.closest('.first :not(.demo):focus')) focusRun()
    },
    notices.showError,
  )
}
// The demo target takes a moment to start. An address that was typed meanwhile stays.
watch(() => form.url, reads.outdate)
onMounted(useDemo)
useCommands({ run, 'edit-url': askForUrl })
defineExpose({ askForUrl })
</script>

<template>
  <div class="launch">
    <FieldFrame class="url" :label="t('first.url')">
      <b>{{ demo.request.method }}</b>
      <input
        ref="field"
        v-model="form.url"
        class="mono"
        spellcheck="false"
        autocomplete="off"
        placeholder="https://"
        :aria-label="t('first.url')"
        data-testid="url-input"
        @keydown.enter.prevent="run"
        @paste="paste"
      />
    </FieldFrame>
    <FieldFrame class="rate" :label="t('first.rate')" unit="req/s">
      <input v-model="rate" autocomplete="off" data-testid="first-rate" @keydown.enter.prevent="run" />
    </FieldFrame>
    <FieldFrame class="duration" :label="t('history.duration')">
      <input v-model="form.duration" autocomplete="off" data-testid="first-duration" @keydown.enter.prevent="run" />
    </FieldFrame>
    <AppButton
      ref="button"
      kind="go"
      keys="↩"
      :disabled="form.url === '' || starting"
      data-testid="run-button"
      @click="run"
    >
      {{ runLabel }}
    </AppButton>
  </div>
  <p v-if="problem" class="bad" role="alert">{{ messageText(problem) }}</p>
  <p class="dim">
    {{ t('first.passes', { thresholds }) }}
    {{ t(isDemo ? 'first.note' : 'first.own') }}
    <button v-if="!isDemo" type="button" class="link demo" data-testid="use-demo" @click="useDemo">
      {{ t('first.demo') }}
    </button>
  </p>
</template>

<style scoped>
.launch {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 108px 76px auto;
  align-items: end;
  gap: 10px;
}
.launch :deep(.text-box) {
  height: 32px;
}
b {
  margin-right: 4px;
  font-weight: 650;
}
p {
  margin-top: 10px;
}
</style>
