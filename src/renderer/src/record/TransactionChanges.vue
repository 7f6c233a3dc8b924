<script setup lang="ts">
import { computed } from 'vue'
import type {
  TransactionChange,
  TransactionChoice,
  TransactionChoices,
} from '../../../shared/task/upkeep/merge-types.ts'
import CardBox from '../components/CardBox.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import StatePill from '../components/StatePill.vue'
import { useText } from '../locales/use-text.ts'

/** How the transactions of a task compare with a new recording, with a choice for each. */
const props = defineProps<{ changes: readonly TransactionChange[] }>()
const choices = defineModel<TransactionChoices>({ required: true })
const { t, fieldText } = useText()

const MARKS = {
  same: { shape: '=', tone: 'plain' },
  changed: { shape: '≠', tone: 'warn' },
  new: { shape: '+', tone: 'pending' },
  gone: { shape: '−', tone: 'bad' },
} as const

const isAllSame = computed(() => props.changes.every(({ state }) => state === 'same'))

function chosen({ id, choice, choices: offered }: TransactionChange): TransactionChoice {
  return offered.find((one) => one === choices.value[id]) ?? choice
}

function labelOf({ state }: TransactionChange, choice: TransactionChoice): string {
  if (state === 'new') return t(choice === 'new' ? 'again.add' : 'again.leaveOut')
  return t(choice === 'old' && state !== 'changed' ? 'again.keep' : `again.${choice}`)
}

function valuesTitle(change: TransactionChange): string {
  return t(chosen(change) === 'recorded' ? 'again.takenValues' : 'again.otherValues', { n: change.otherValues.length })
}
</script>

<template>
  <CardBox :title="t('again.title')">
    <p>{{ t(isAllSame ? 'again.nothing' : 'again.how') }}</p>
    <table class="list-table" data-testid="transaction-changes">
      <thead>
        <tr>
          <th scope="col" class="name">{{ t('review.transaction') }}</th>
          <th scope="col" class="state">{{ t('again.state') }}</th>
          <th scope="col">{{ t('again.details') }}</th>
          <th scope="col" class="choice">{{ t('again.choice') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="change in changes" :key="change.id" data-testid="transaction-change">
          <th scope="row">{{ change.id }}</th>
          <td><StatePill v-bind="MARKS[change.state]" :label="t(`again.state.${change.state}`)" /></td>
          <td>
            <ul v-if="change.details.length > 0">
              <li v-for="(note, i) in change.details" :key="i" :class="{ warning: note.isWarning }">
                {{ fieldText(note, 'text') }}
              </li>
            </ul>
            <details v-if="change.otherValues.length > 0" :open="change.otherValues.some((one) => one.isWarning)">
              <summary>{{ valuesTitle(change) }}</summary>
              <ul>
                <li v-for="(note, i) in change.otherValues" :key="i" :class="{ warning: note.isWarning }">
                  {{ fieldText(note, 'text') }}
                </li>
              </ul>
            </details>
          </td>
          <td>
            <ChoiceSelect
              :model-value="chosen(change)"
              :options="change.choices.map((value) => ({ value, label: labelOf(change, value) }))"
              :label="t('again.choiceFor', { name: change.id })"
              data-testid="transaction-choice"
              @update:model-value="choices = { ...choices, [change.id]: $event }"
            />
          </td>
        </tr>
      </tbody>
    </table>
  </CardBox>
</template>

<style scoped>
p {
  padding: 4px 14px 0;
}
p,
details {
  color: var(--text-2);
}
.list-table {
  table-layout: fixed;
}
.name {
  width: 19%;
}
.state {
  width: 112px;
}
.choice {
  width: 230px;
}
.list-table tbody :is(th, td) {
  padding-block: 5px;
  line-height: 18px;
  white-space: normal;
  overflow-wrap: anywhere;
}
.list-table tbody th[scope] {
  border-top: 1px solid var(--border);
  font-size: inherit;
  font-weight: 550;
  color: var(--text);
}
ul {
  margin: 0;
  padding: 0;
  list-style: none;
}
summary {
  cursor: pointer;
}
details ul {
  padding-left: 14px;
}
.warning {
  color: var(--warn);
}
td :deep(.trigger) {
  width: 100%;
}
</style>
