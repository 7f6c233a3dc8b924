<script setup lang="ts">
import { computed, reactive } from 'vue'
import { formatDuration } from '../../../shared/duration.ts'
import { percent } from '../../../shared/format.ts'
import { parseDecimal, parsePercent } from '../../../shared/quantity.ts'
import { aboutTime, usersText } from '../../../shared/task/scenarios/load-amount.ts'
import { perSecondOf } from '../../../shared/task/load/rate-text.ts'
import { stepsIn, transactionsIn } from '../../../shared/task/steps/flow.ts'
import { flowOfVisit } from '../../../shared/task/workload/visit-length.ts'
import AppButton from '../components/AppButton.vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import FieldGrid from './fields/FieldGrid.vue'
import SelectField from './fields/SelectField.vue'
import TextField from './fields/TextField.vue'
import {
  applyProposal,
  dividedUsers,
  proposalsFor,
  RESPONSE_MS,
  setUsers,
  spreadUsers,
  type Proposal,
} from './hourly-goal.ts'

/**
 * Proposes users and pacing for a goal per hour of the selected scenario. If that scenario has only a share of the people,
 * the other scenarios get the rest.
 */
const props = defineProps<{ draft: Draft }>()
const { t, sentenceText, sentences } = useText()
/** No step has this name, because names are trimmed. */
const VISITS = ' '
const typed = reactive({ perHour: '', counted: VISITS, people: '', share: '' })
const others = computed(() => props.draft.form.scenarios.filter((one) => one !== props.draft.scenario && !one.disabled))
const options = computed(() => {
  const flow = flowOfVisit(props.draft.visit ?? {})
  const names = new Set([...transactionsIn(flow), ...stepsIn(flow)])
  return [{ value: VISITS, label: t('goal.visits') }, ...[...names].map((name) => ({ value: name, label: name }))]
})
/** Null while a field is not valid. */
const goal = computed(() => {
  const perSecond = perSecondOf(typed.perHour, 'h')
  const share = typed.share.trim() === '' ? 1 : parsePercent(typed.share)
  const people = typed.people.trim() === '' ? null : (parseDecimal(typed.people) ?? 0)
  if (!perSecond || !share || people === 0 || !Number.isInteger(people ?? 1)) return null
  const users = people === null ? null : Math.max(1, Math.round(people * share))
  return { perSecond, counted: typed.counted === VISITS ? null : typed.counted, users, people, share }
})
const proposals = computed(() => (goal.value && props.draft.visit ? proposalsFor(props.draft.visit, goal.value) : []))
const note = computed(() => {
  if (props.draft.visit === null) return t('goal.incomplete')
  if (goal.value === null) return t('goal.how')
  const [enough, { users }] = [proposals.value.at(-1), goal.value]
  if (enough === undefined) return t('goal.never')
  return t(users !== null && users < enough.users ? 'goal.tooFew' : 'goal.room', { time: aboutTime(RESPONSE_MS) })
})

/** Empty if the other scenarios stay as they are. */
function usersOfOthers({ users }: Proposal): number[] {
  const { people, share, users: wanted } = goal.value!
  return share === 1 ? [] : dividedUsers((users === wanted ? people! : Math.round(users / share)) - users, others.value)
}

function textOf(proposal: Proposal): string {
  const { users, pacingMs, pauseFactor } = proposal
  return sentences([
    t('goal.proposal', { users: sentenceText(usersText(users)), pacing: formatDuration(pacingMs) }),
    ...(pauseFactor < 1 ? [t('goal.shorter', { share: percent(pauseFactor) })] : []),
    ...usersOfOthers(proposal).map((n, i) =>
      t('goal.other', { name: others.value[i]!.name, users: sentenceText(usersText(n)) }),
    ),
  ])
}

function apply(proposal: Proposal): void {
  usersOfOthers(proposal).forEach((users, i) => {
    setUsers(others.value[i]!, users)
    spreadUsers(others.value[i]!, proposal.pacingMs)
  })
  applyProposal(props.draft.workload, proposal)
}
</script>

<template>
  <FieldGrid data-testid="hourly-goal">
    <TextField v-model="typed.perHour" path="goal.perHour" :label="t('goal.perHour')" placeholder="600" />
    <SelectField v-model="typed.counted" :options="options" :label="t('goal.counted')" />
    <TextField v-model="typed.people" path="goal.people" :label="t('goal.people')" :placeholder="t('goal.fewest')" />
    <TextField
      v-if="others.length > 0"
      v-model="typed.share"
      path="goal.share"
      :label="t('goal.share')"
      placeholder="100"
      unit="%"
    />
    <p class="dim" role="status">{{ note }}</p>
    <div v-for="proposal in proposals" :key="proposal.users" class="whole proposal" data-testid="proposal">
      <span>{{ textOf(proposal) }}</span>
      <AppButton small @click="apply(proposal)">{{ t('goal.apply') }}</AppButton>
    </div>
  </FieldGrid>
</template>

<style scoped>
.proposal {
  display: flex;
  gap: 10px;
  align-items: center;
  justify-content: space-between;
}
</style>
