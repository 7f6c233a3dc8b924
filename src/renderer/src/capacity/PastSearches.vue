<script setup lang="ts">
import CardBox from '../components/CardBox.vue'
import { ago } from '../labels/time-text.ts'
import { useNow } from '../composables/use-now.ts'
import { useText } from '../locales/use-text.ts'
import { useCapacity } from '../stores/capacity.ts'

defineProps<{ shown: string | null }>()
defineEmits<{ choose: [id: string] }>()
const capacity = useCapacity()
const now = useNow(30_000)
const { t, sentenceText, language } = useText()
</script>

<template>
  <CardBox :title="t('capacity.former')">
    <ul>
      <li v-for="search in capacity.searches" :key="search.id">
        <button
          type="button"
          :aria-pressed="search.id === shown"
          :class="{ shown: search.id === shown }"
          @click="$emit('choose', search.id)"
        >
          <b class="truncate">{{ [search.taskName, search.environment ?? []].flat().join(' · ') }}</b>
          <span class="truncate">{{ sentenceText(search.sentence) }}</span>
          <small>{{ ago(search.startedAt, now, language) }}</small>
        </button>
      </li>
    </ul>
  </CardBox>
</template>

<style scoped>
ul {
  padding: 4px 6px 6px;
}
button {
  display: grid;
  grid-template-columns: 200px minmax(0, 1fr) auto;
  gap: 12px;
  width: 100%;
  height: 30px;
  padding: 0 8px;
  align-items: center;
  border-radius: var(--radius-control);
}
button:hover,
.shown {
  background: var(--raised);
}
b {
  font-weight: 550;
}
span {
  color: var(--text-2);
}
small {
  font-size: 12px;
  color: var(--text-3);
}
</style>
