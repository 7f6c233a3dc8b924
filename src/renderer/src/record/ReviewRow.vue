<script setup lang="ts">
import { computed } from 'vue'
import type { ReviewItem, ValueChoice } from '../../../shared/contract/recording.ts'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import { useText } from '../locales/use-text.ts'

/** A recorded value: where it is sent, where it comes from, and what the load test sends instead. */
const props = defineProps<{ item: ReviewItem }>()
const emit = defineEmits<{ choose: [as: ValueChoice] }>()
const { t } = useText()

const first = computed(() => props.item.places[0] ?? { step: 0, place: '' })
/** The place of the value without the field name, because the first column already shows that. */
const request = computed(() => {
  const field = `: ${props.item.name}`
  const { place } = first.value
  return place.endsWith(field) ? place.slice(0, -field.length) : place
})
const steps = computed(() => {
  const step = t('review.step', { step: first.value.step })
  const others = props.item.places.length - 1
  return others === 0 ? step : t('review.stepAndMore', { step, n: others })
})
const places = computed(() => props.item.places.map(({ step, place }) => `${step} ${place}`).join('\n'))
const source = computed(() => `review.from.${props.item.canBelongToUser ? 'own' : props.item.origin}` as const)
/** Where the task stores values that the user entered: logins go into its data, typed texts into its variables. */
const FOUND_IN = { user: 'data', password: 'data', typed: 'variables' } as const
function labelOf(as: ValueChoice): string {
  const { origin } = props.item
  return t(`review.as.${as === 'found' && origin in FOUND_IN ? FOUND_IN[origin as keyof typeof FOUND_IN] : as}`)
}
const options = computed(() => props.item.choices.map((value) => ({ value, label: labelOf(value) })))
const chosen = computed({ get: () => props.item.as, set: (as) => emit('choose', as) })
</script>

<template>
  <tr data-testid="review-row">
    <td>
      <b v-if="item.name" class="mono truncate">{{ item.name }}</b>
      <span class="mono truncate" :title="item.value">{{ item.value }}</span>
    </td>
    <td :title="places">
      <span class="truncate">{{ steps }}</span>
      <code class="truncate">{{ request }}</code>
    </td>
    <td>
      <span class="truncate">{{ t(source, { step: item.from?.step ?? '' }) }}</span>
      <code v-if="item.from" class="truncate" :title="item.from.expression">{{ item.from.expression }}</code>
    </td>
    <td>
      <ChoiceSelect
        v-if="options.length > 1"
        v-model="chosen"
        :options="options"
        :label="t('review.choice', { name: item.name || item.value })"
        data-testid="review-choice"
      />
      <span v-else class="only">{{ labelOf(item.as) }}</span>
    </td>
  </tr>
</template>

<style scoped>
td {
  height: 46px;
}
td > :is(b, span, code) {
  display: block;
}
b {
  font-weight: 550;
}
span.mono,
code {
  line-height: 16px;
  color: var(--text-2);
}
td :deep(.trigger) {
  width: 100%;
}
.only {
  padding-left: 11px;
}
</style>
