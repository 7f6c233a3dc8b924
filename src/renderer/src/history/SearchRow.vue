<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { elapsed } from '../../../shared/format.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { answerTone, passedLoadText } from '../../../shared/results/views/capacity-levels.ts'
import type { SearchEntry } from '../../../shared/results/views/history-entries.ts'
import { useCommandItems } from '../composables/use-commands.ts'
import { useSearchReport } from '../composables/use-searches.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import PickCell from '../components/PickCell.vue'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'

/** A capacity search in the history. `view` is missing if it is older than those that are kept, or of another machine. */
const props = defineProps<{
  entry: SearchEntry
  view: CapacityView | undefined
  selected: boolean
  hasCommands: boolean
  open: boolean
}>()
const emit = defineEmits<{ select: [on: boolean]; toggle: []; remove: [] }>()
const [router, saveReport] = [useRouter(), useSearchReport()]
const { t, sentenceText, language } = useText()

const first = computed(() => props.entry.runs[0]!)
const startedAt = computed(() => props.view?.startedAt ?? first.value.startedAt)
const isLive = computed(() => props.entry.runs.some(({ endedAt }) => endedAt === null))
const lengthMs = computed(() => Math.max(...props.entry.runs.map(({ endedAt }) => endedAt ?? 0)) - startedAt.value)
const answer = computed(() => ({ name: 'capacity', query: { search: props.entry.id } }))
const menu = computed<MenuItem[]>(() => [
  { label: t('history.openAnswer'), disabled: !props.view, run: () => void router.push(answer.value) },
  {
    label: t('history.report'),
    command: 'report',
    disabled: !props.view || isLive.value,
    run: () => saveReport(props.entry.id),
  },
  { label: t('history.delete'), danger: true, disabled: isLive.value, run: () => emit('remove') },
])
useCommandItems(() => (props.hasCommands ? menu.value : []))
</script>

<template>
  <tr data-testid="search-row" :title="view && sentenceText(view.sentence)" @click="emit('toggle')">
    <PickCell
      :selected="selected"
      :label="t('history.selectSearch', { time: moment(startedAt, language) })"
      @select="(on) => emit('select', on)"
    />
    <td :class="isLive ? 'ok' : view && answerTone(view)">
      <span class="mark" aria-hidden="true">{{ isLive ? '●' : '↗' }}</span>
      {{ t(isLive ? 'capacity.testing' : view?.levels ? 'sweep.name' : 'capacity.search') }}
    </td>
    <td class="name">
      <RouterLink v-if="view" class="truncate" :to="answer" @click.stop>{{ entry.taskName }}</RouterLink>
      <b v-else class="truncate">{{ entry.taskName }}</b>
      <button type="button" class="truncate dim" :aria-expanded="open" @click.stop="emit('toggle')">
        <span aria-hidden="true">{{ open ? '▾ ' : '▸ ' }}</span>{{ t('history.levels', { n: entry.levels.length })
        }}{{ first.environment ? ` · ${first.environment}` : '' }}
      </button>
    </td>
    <td>{{ moment(startedAt, language) }}</td>
    <td class="number">{{ elapsed(isLive ? null : lengthMs) }}</td>
    <td class="number"><b>{{ view ? passedLoadText(view, t) : '–' }}</b></td>
    <td colspan="2" />
    <td class="menu"><ActionMenu :label="t('history.moreOfSearch')" :items="() => menu" /></td>
  </tr>
</template>

<style scoped>
tr:hover {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
td {
  height: 46px;
  padding-block: 5px;
}
.name {
  width: 34%;
  max-width: 0;
}
.name > * {
  display: block;
  max-width: 100%;
}
a,
b {
  color: var(--text);
  font-weight: 550;
}
button {
  min-height: 24px;
  font-size: 12px;
}
.menu {
  width: 1%;
  padding-right: 8px;
}
</style>
