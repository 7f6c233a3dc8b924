<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import type { RunChoice } from '../../../shared/contract/contract.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import { PROFILES, variantName, type ProfileName } from '../../../shared/task/load/load-variant.ts'
import type { Preview } from '../../../shared/task/preparation.ts'
import { readVariant } from '../../../shared/task/schema/variant-fields.ts'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import FieldFrame from '../components/FieldFrame.vue'
import SegmentedControl from '../components/SegmentedControl.vue'
import SwitchField from '../components/SwitchField.vue'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCluster } from '../stores/cluster.ts'
import { useEnvironments } from '../stores/environments.ts'
import { createReads } from '../stores/reads.ts'

/** Asks for the profile, the factor and the machines of one run of a saved task, and shows the resulting plan. */
const props = defineProps<{ id: string }>()
const emit = defineEmits<{ run: [variant: RunChoice]; close: [] }>()
/** Preparing a script executes its init code, so several keystrokes are waited for. */
const READ_AFTER_MS = 200
const [bridge, cluster, environments, reads] = [useBridge(), useCluster(), useEnvironments(), createReads()]
const { t, sentenceText, fieldText, messageText } = useText()
const kind = ref<ProfileName | 'own'>('own')
const scale = ref('1')
const duration = ref('')
const onThisMachine = ref(false)
const kinds = computed(() =>
  [undefined, ...PROFILES].map((profile) => ({
    value: profile ?? ('own' as const),
    label: sentenceText(variantName({ profile })),
  })),
)
const shown = shallowRef<(Preview & { variant: RunChoice }) | null>(null)
const refusal = shallowRef<AppError | null>(null)
const isOutdated = ref(true)

watch(
  [kind, scale, duration, onThisMachine],
  (_is, _was, onCleanup) => {
    reads.outdate()
    isOutdated.value = true
    const timer = setTimeout(
      () =>
        void reads.read(
          prepare(),
          (found) => show(found, null),
          (error) => show(null, asAppError(error)),
        ),
      READ_AFTER_MS,
    )
    onCleanup(() => clearTimeout(timer))
  },
  { immediate: true },
)

async function prepare(): Promise<typeof shown.value> {
  const load = readVariant({
    scale: scale.value.trim() || undefined,
    ...(kind.value !== 'own' && { profile: kind.value, duration: duration.value.trim() || undefined }),
  })
  const variant = { ...load, ...(onThisMachine.value && { onThisMachine: true }) }
  return { ...(await bridge.invoke('task.prepare', { id: props.id, ...environments.choice, ...variant })), variant }
}

function show(found: typeof shown.value, error: AppError | null): void {
  shown.value = found
  refusal.value = error
  isOutdated.value = false
}

function run(): void {
  if (shown.value === null || isOutdated.value) return
  emit('run', shown.value.variant)
  emit('close')
}
</script>

<template>
  <DialogBox open :title="t('runAs.title')" :width="560" @update:open="emit('close')">
    <form @submit.prevent="run" @keydown.ctrl.enter.stop.prevent="run" @keydown.meta.enter.stop.prevent="run">
      <SegmentedControl v-model="kind" :options="kinds" :label="t('runAs.kind')" wide />
      <p class="dim">{{ t(`runAs.${kind}`) }}</p>
      <div class="fields">
        <FieldFrame :label="t('runAs.scale')" :unit="t('live.scaleUnit')">
          <input v-model="scale" inputmode="decimal" autocomplete="off" data-testid="run-scale" />
        </FieldFrame>
        <FieldFrame v-if="kind !== 'own'" :label="t('runAs.duration')">
          <input v-model="duration" autocomplete="off" :placeholder="t('runAs.automatic')" data-testid="run-length" />
        </FieldFrame>
      </div>
      <SwitchField v-if="cluster.view?.mode === 'redis'" v-model="onThisMachine" :label="t('runAs.here')" />
      <div class="plan" :class="{ dim: isOutdated }" role="status" :aria-busy="isOutdated" data-testid="run-plan">
        <p v-for="(line, i) in shown?.plan" :key="i" :class="{ title: i === 0 }">{{ fieldText(line, 'text') }}</p>
        <p v-for="warning in shown?.warnings" :key="warning.text">
          <span class="warn" aria-hidden="true">▲</span> {{ fieldText(warning, 'text') }}
        </p>
        <template v-if="refusal">
          <p v-for="(one, i) in [refusal, ...refusal.problems]" :key="i" class="bad">{{ messageText(one) }}</p>
        </template>
      </div>
      <AppButton kind="go" type="submit" class="start" :disabled="isOutdated || !shown" data-testid="run-as-start">
        {{ t('tasks.run') }}
      </AppButton>
    </form>
  </DialogBox>
</template>

<style scoped>
form {
  display: grid;
  gap: 12px;
}
.fields {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px;
}
.plan {
  display: grid;
  align-content: start;
  gap: 6px;
  height: 170px;
  padding: 10px 12px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-control);
  overflow: auto;
  overflow-wrap: anywhere;
}
.title {
  font-weight: 600;
}
.start {
  justify-self: end;
}
</style>
