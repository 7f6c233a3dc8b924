<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { aboutTime } from '../../../shared/task/scenarios/load-amount.ts'
import { visitLength } from '../../../shared/task/workload/visit-length.ts'
import AppButton from '../components/AppButton.vue'
import FieldFrame from '../components/FieldFrame.vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import { pauseFactor, scalePauses } from './steps/pauses.ts'

/** The sum of the pauses in a visit of the selected scenario. A new sum scales them all. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const field = useTemplateRef<HTMLInputElement>('field')
/** Null while the field is closed. */
const typed = ref<string | null>(null)
const sumMs = computed(() => (props.draft.visit && visitLength(props.draft.visit))?.pausesMs ?? 0)
const factor = computed(() => pauseFactor(typed.value ?? '', sumMs.value))

async function toggle(): Promise<void> {
  typed.value = typed.value === null ? '' : null
  await nextTick()
  field.value?.focus()
}

function apply(): void {
  if (factor.value === null) return
  scalePauses(props.draft.workload, factor.value)
  typed.value = null
}
</script>

<template>
  <div v-if="sumMs > 0" class="pauses" data-testid="pauses">
    <p>
      <span class="dim"
        ><template v-if="draft.scenario">{{ draft.scenario.name }} · </template
        >{{ t('pauses.sum', { time: aboutTime(sumMs) }) }}</span
      >
      <button type="button" class="link" :aria-expanded="typed !== null" @click="toggle">
        {{ t('pauses.change') }}
      </button>
    </p>
    <form v-if="typed !== null" @submit.prevent="apply" @keydown.esc="typed = null">
      <FieldFrame class="sum" :label="t('pauses.new')">
        <input ref="field" v-model="typed" type="text" autocomplete="off" :placeholder="t('pauses.example')" />
      </FieldFrame>
      <AppButton :disabled="factor === null" @click="apply">{{ t('goal.apply') }}</AppButton>
    </form>
  </div>
</template>

<style scoped>
.pauses {
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
p,
form {
  display: flex;
  gap: 8px;
  align-items: end;
  justify-content: space-between;
}
form {
  margin: 6px 0 4px;
}
.sum {
  flex: 1;
}
.link {
  flex: none;
}
</style>
