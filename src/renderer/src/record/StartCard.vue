<script setup lang="ts">
import { computed, onMounted, ref, useTemplateRef, watch } from 'vue'
import AppButton from '../components/AppButton.vue'
import BannerLine from '../components/BannerLine.vue'
import CopyField from '../components/CopyField.vue'
import FilePicker from '../components/FilePicker.vue'
import SwitchField from '../components/SwitchField.vue'
import { useReadRecording } from '../composables/use-read-recording.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useRecording } from '../stores/recording.ts'
import { startAddress } from './start-address.ts'
import { useRecordingCommands } from './use-recording-commands.ts'
import { useTargetTask } from './use-target-task.ts'

/** Asks for the address of a site or for a HAR file. `canOpen` is true if this host can open a browser window. */
const props = defineProps<{ canOpen: boolean }>()
const [recording, environments, bridge] = [useRecording(), useEnvironments(), useBridge()]
const { task } = useTargetTask()
const { attempt } = useRecordingCommands()
const readRecording = useReadRecording()
const { t } = useText()
const COMMAND = 'stampede record https://staging.shop.example -o shop.yaml'
const [insecure, opening] = [ref(false), ref(false)]
const isComplete = computed(() => recording.address.trim() !== '')
const input = useTemplateRef<HTMLInputElement>('input')
const picker = useTemplateRef<{ open: () => void }>('picker')
onMounted(() => input.value?.focus())

const purpose = computed(() => {
  const { as, scenario } = recording.target
  if (task.value === null || as === 'task') return ''
  const { name } = task.value.spec
  return t(`record.for.${as}`, { name: scenario === '' || as === 'scenario' ? name : `${name}: ${scenario}` })
})

watch(
  () => task.value?.id,
  async (id) => {
    if (id === undefined) return
    const { spec } = task.value!
    const before = recording.address
    insecure.value = spec.transport.insecure
    // A task that cannot be prepared still has the address that is written in it.
    const prepared = await bridge.invoke('task.prepare', { id, ...environments.choice }).catch(() => null)
    if (recording.address === before)
      recording.address = startAddress(spec, recording.target.scenario, prepared?.servers ?? []) ?? before
  },
)

async function open(): Promise<void> {
  if (opening.value || !isComplete.value) return
  opening.value = true
  const wanted = { url: recording.address.trim(), ...(insecure.value ? { insecure: true } : {}) }
  await attempt(() => recording.start(wanted), wanted.url)
  opening.value = false
}
</script>

<template>
  <div class="page">
    <BannerLine
      v-if="purpose"
      icon="info"
      tone="pending"
      :lead="purpose"
      :rest="t('record.forHow')"
      data-testid="record-purpose"
    />
    <section v-if="props.canOpen" class="card" :aria-label="t('record.title')">
      <p>{{ t('record.what') }}</p>
      <form class="bar" @submit.prevent="open">
        <input
          ref="input"
          v-model="recording.address"
          class="text-box mono"
          type="text"
          inputmode="url"
          spellcheck="false"
          autocomplete="off"
          placeholder="https://staging.shop.example"
          :aria-label="t('record.address')"
          data-testid="record-url"
        />
        <AppButton kind="go" keys="↩" :disabled="!isComplete || opening" data-testid="record-start" @click="open">
          {{ t(opening ? 'record.opening' : 'record.open') }}
        </AppButton>
      </form>
      <SwitchField v-model="insecure" :label="t('record.insecure')" :note="t('record.insecureNote')" />
    </section>
    <p v-else class="lead">{{ t('record.noWindow') }}</p>
    <section class="card" :aria-label="t('record.har')">
      <h2>{{ t('record.har') }}</h2>
      <p>{{ t('record.harHow') }}</p>
      <AppButton :disabled="recording.reading" data-testid="record-choose" @click="picker?.open()">
        {{ t(recording.reading ? 'record.reading' : 'record.chooseHar') }}
      </AppButton>
      <FilePicker
        ref="picker"
        accept=".har,.json,.zip,.gz"
        :aria-label="t('record.chooseHar')"
        data-testid="record-file"
        @choose="([file]) => file && readRecording(file)"
      />
    </section>
    <section v-if="!props.canOpen" class="card" :aria-label="t('record.own')">
      <h2>{{ t('record.own') }}</h2>
      <p>{{ t('record.ownHow') }}</p>
      <CopyField :text="COMMAND" :label="t('record.command')" testid="record-command" />
    </section>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  width: min(720px, 100%);
  margin: 3vh auto 24px;
}
.card {
  display: flex;
  flex-direction: column;
  align-items: flex-start;
  gap: 12px;
  padding: 18px 20px;
}
.card > p,
.lead {
  color: var(--text-2);
  text-wrap: pretty;
}
h2 {
  font-size: 13px;
  line-height: 18px;
  font-weight: 600;
}
h2 + p {
  margin-top: -8px;
}
.bar {
  display: flex;
  gap: 8px;
  width: 100%;
}
.bar input {
  flex: 1;
  height: 38px;
  font-size: 13px;
}
.bar :deep(.button) {
  height: 38px;
}
.card :deep(.copy) {
  width: 100%;
}
</style>
