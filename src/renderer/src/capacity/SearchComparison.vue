<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { compareSearches, searchChange } from '../../../shared/overview/difference/search-change.ts'
import BarPairs from '../compare/BarPairs.vue'
import ChangeHeadline from '../compare/ChangeHeadline.vue'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import HoldTable from './HoldTable.vue'
import { useSearches, useSearchReport } from '../composables/use-searches.ts'

/** Two capacity answers: how the limit has changed, and what limited each search. */
const props = defineProps<{ before: string; after: string }>()
const [capacity, router, saveReport] = [useSearches(), useRouter(), useSearchReport()]
const { t, language } = useText()
const SIDES = ['before', 'after'] as const

const comparison = computed(() => {
  const [before, after] = SIDES.map((side) => capacity.ended.find(({ id }) => id === props[side]))
  return before && after && compareSearches(before, after)
})
const change = computed(() => comparison.value && searchChange(comparison.value, language.value))
const options = computed(() =>
  capacity.ended.map(({ id, taskName, startedAt }) => ({
    value: id,
    label: `${moment(startedAt, language.value)} · ${taskName}`,
  })),
)
function choose(side: (typeof SIDES)[number], id: string): void {
  void router.replace({ params: { ...props, [side]: id } })
}
</script>

<template>
  <PageHeader :title="t('searches.title')">
    <RouterLink class="link" :to="{ name: 'capacity', query: { search: after } }">{{ t('capacity.title') }}</RouterLink>
    <AppButton v-if="change" data-testid="share-button" @click="saveReport(after, before)">{{
      t('share.share')
    }}</AppButton>
  </PageHeader>
  <div v-if="comparison && change" class="page">
    <ChangeHeadline :headline="change.headline" />
    <BarPairs v-if="change.bars.length > 0" class="card held" :bars="change.bars" />
    <CardBox :title="t('searches.limits')">
      <div v-for="(side, i) in change.sides" :key="side.name" class="side" data-testid="compared-search">
        <b>{{ side.name }}</b>
        <ChoiceSelect
          :model-value="comparison[SIDES[i]!].id"
          :options="options"
          :label="side.name"
          @update:model-value="choose(SIDES[i]!, $event)"
        />
        <span class="truncate dim">{{ side.about }}</span>
        <p>{{ side.answer }}</p>
      </div>
    </CardBox>
    <CardBox v-for="side in SIDES" :key="side" :title="t(`searches.${side}`)" :sub="t('capacity.holds')">
      <HoldTable :search="comparison[side]" />
    </CardBox>
  </div>
  <EmptyState v-else-if="capacity.loaded" :title="t('searches.not-comparable')" :text="t('capacity.compareHint')" />
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 16px;
}
.page .held {
  padding-top: 6px;
}
.side {
  display: grid;
  grid-template-columns: 46px auto minmax(0, 1fr);
  align-items: center;
  gap: 4px 10px;
  margin: 6px 14px 12px;
}
.side p {
  grid-column: 2 / 4;
  overflow-wrap: anywhere;
}
</style>
