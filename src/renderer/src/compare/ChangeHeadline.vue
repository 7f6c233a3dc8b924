<script setup lang="ts">
import { ref } from 'vue'
import type { Headline } from '../../../shared/overview/difference/blocks.ts'
import { useText } from '../locales/use-text.ts'

/** The answer of a comparison: how it stood before and after, what has changed, and what to beware of. */
defineProps<{ headline: Headline }>()
const { t } = useText()
const MOST_NOTES = 3
const showsAll = ref(false)
</script>

<template>
  <section class="headline" :class="headline.tone" data-testid="comparison-verdict">
    <h2>
      <small v-if="headline.pair" class="pair">{{ headline.pair }}</small>
      <template v-for="(side, i) in [headline.before, headline.after]" :key="i">
        <span v-if="i > 0" class="arrow">{{ ' → ' }}</span>
        <span class="side" :class="side.tone"
          ><i v-if="side.mark" aria-hidden="true">{{ side.mark }}</i>{{ side.label }}</span
        >
      </template>
      <small>{{ ` ${headline.context}` }}</small>
    </h2>
    <p class="sentence">{{ headline.sentence }}</p>
    <p v-if="headline.detail" class="detail">{{ headline.detail }}</p>
    <ul v-if="headline.notes.length > 0" :aria-label="t('run.warnings')">
      <li v-for="note in showsAll ? headline.notes : headline.notes.slice(0, MOST_NOTES)" :key="note">
        <i aria-hidden="true">▲</i><span>{{ note }}</span>
      </li>
      <li v-if="headline.notes.length > MOST_NOTES">
        <button type="button" class="link" :aria-expanded="showsAll" @click="showsAll = !showsAll">
          {{ showsAll ? t('overview.fewer') : t('result.more', { count: headline.notes.length - MOST_NOTES }) }}
        </button>
      </li>
    </ul>
  </section>
</template>

<style scoped>
.headline {
  --tone: var(--text-3);
  display: grid;
  gap: 4px;
  flex: none;
  padding: 12px 16px;
  border: 1px solid color-mix(in srgb, var(--tone) 34%, transparent);
  border-radius: var(--radius-banner);
  background: var(--surface);
  color: var(--text);
  overflow-wrap: anywhere;
}
.headline.ok {
  --tone: var(--ok);
  background: var(--ok-bg);
}
.headline.bad {
  --tone: var(--bad);
  background: var(--bad-bg);
}
.headline.warn {
  --tone: var(--warn);
  background: var(--warn-bg);
}
h2 {
  font-size: 20px;
  line-height: 28px;
  font-weight: 650;
}
h2 small {
  margin-left: 10px;
  font-size: 14px;
  font-weight: 400;
  color: var(--text-2);
}
h2 .pair {
  margin: 0 14px 0 0;
  font-weight: 600;
}
.arrow {
  margin: 0 4px;
  font-weight: 400;
  color: var(--text-2);
}
i {
  margin-right: 6px;
  font-style: normal;
}
.sentence {
  font-size: 15px;
  line-height: 22px;
  font-weight: 600;
  text-wrap: pretty;
}
.detail,
ul {
  color: var(--text-2);
}
li {
  display: flex;
}
li i {
  font-size: 10px;
  color: var(--warn);
}
</style>
