<script setup lang="ts">
import { computed, ref } from 'vue'
import type { ElectionView } from '../../../shared/contract/contract.ts'
import CardBox from '../components/CardBox.vue'
import { unelectedMaster } from '../labels/cluster-state.ts'
import { formerEpochText, moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'

/** The log of master changes: who took over, who decided it, and why that node was chosen. */
const cluster = useCluster()
const { t, sentenceText, sentences, language } = useText()
const SHOWN = 5
const NEVER: ReadonlySet<string> = new Set(['succession.sentinel', 'succession.worker', 'succession.priority-0'])
const all = ref(false)
const shown = computed(() => (all.value ? cluster.elections : cluster.elections.slice(0, SHOWN)))
const present = computed(() => unelectedMaster(cluster.view, cluster.elections))
const chosenOf = ({ considered, deputies }: ElectionView): string =>
  considered.find(({ chosen }) => chosen)?.name ?? deputies[0] ?? '–'
const wordsOf = ({ said, why }: ElectionView['considered'][number]): string =>
  said.length === 0 ? why : said.map(sentenceText).join(language.value === 'zh-CN' ? '，' : ', ')
/** Sentinels, pure workers and nodes with priority 0 can never be master, so the log gives no reasons for them. */
const couldLead = ({ said }: ElectionView['considered'][number]): boolean => !said.some(({ key }) => NEVER.has(key))
const neverLead = ({ considered }: ElectionView): number => considered.filter((one) => !couldLead(one)).length
const how = (election: ElectionView): string =>
  t(election.kind === 'election' ? 'election.by' : 'election.handedOver', {
    by: election.by,
    epoch: formerEpochText(election.epoch, t, language.value),
  })
</script>

<template>
  <CardBox :title="t('election.title')" :sub="t('election.sub')">
    <template #right>
      <button v-if="cluster.elections.length > SHOWN" type="button" class="link" @click="all = !all">
        {{ all ? t('election.fewer') : t('election.all', { count: cluster.elections.length }) }}
      </button>
    </template>
    <p v-if="cluster.elections.length === 0 && !present" class="none">{{ t('election.none') }}</p>
    <ol v-else>
      <li v-if="present" data-testid="present-master">
        <time>{{ moment(present.epoch, language) }}</time>
        <p>
          <b>{{ t('election.present', { name: present.name }) }}</b>{{ ' ' }}
          <span>{{ t('election.unopposed') }}</span>
        </p>
      </li>
      <li
        v-for="election in shown"
        :key="`${election.at} ${election.term}`"
        data-testid="election-row"
        :data-kind="election.kind"
        :data-epoch="election.epoch"
      >
        <time>{{ moment(election.at, language) }}</time>
        <div>
          <p>
            <b>{{ t('election.chosen', { name: chosenOf(election) }) }}</b>{{ ' ' }}
            <span>
              {{ sentences([how(election), election.reason ? t('election.reason', { reason: election.reason }) : '']) }}
            </span>
          </p>
          <ul>
            <li v-for="(one, i) in election.considered.filter(couldLead)" :key="i" :class="{ chosen: one.chosen }">
              <i aria-hidden="true">{{ one.chosen ? '✓' : '' }}</i>
              <span><b>{{ one.name }}</b> {{ wordsOf(one) }}</span>
            </li>
            <li v-if="neverLead(election) > 0">
              <i />
              <span>{{ t('election.neverLead', { n: neverLead(election) }) }}</span>
            </li>
          </ul>
        </div>
      </li>
    </ol>
  </CardBox>
</template>

<style scoped>
.none {
  padding: 8px 14px 14px;
  color: var(--text-3);
}
ol {
  margin: 4px 0 0;
  padding: 0 14px 6px;
  list-style: none;
  overflow: auto;
}
ol > li {
  display: grid;
  grid-template-columns: 118px minmax(0, 1fr);
  gap: 12px;
  padding: 8px 0;
  border-top: 1px solid var(--border);
}
ol > li:first-child {
  border-top: 0;
}
time {
  font-size: 12px;
  color: var(--text-3);
  white-space: nowrap;
}
b {
  font-weight: 550;
}
p span {
  color: var(--text-2);
}
ul span {
  color: inherit;
}
ul {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(240px, 1fr));
  gap: 1px 20px;
  margin-top: 3px;
  font-size: 12px;
  color: var(--text-3);
}
ul b {
  margin-right: 4px;
  color: var(--text-2);
  font-weight: 500;
}
ul li {
  display: grid;
  grid-template-columns: 14px minmax(0, 1fr);
  line-height: 17px;
}
i {
  font-style: normal;
  color: var(--ok);
}
.chosen,
.chosen b {
  color: var(--text);
}
@media (max-width: 640px) {
  ol > li {
    grid-template-columns: minmax(0, 1fr);
    gap: 0;
  }
}
</style>
