<script setup lang="ts">
import { computed } from 'vue'
import { useCopy } from '../../composables/export-text.ts'
import { useText } from '../../locales/use-text.ts'

/** Shows a variable as it is written in a request, such as `{{users.name}}`. A click copies it. */
const props = defineProps<{ name: string }>()
const { t } = useText()
const copy = useCopy()
const text = computed(() => `{{${props.name}}}`)
</script>

<template>
  <button type="button" class="mono truncate" :title="t('vars.copy', { name: text })" @click="copy(text)">
    {{ text }}
  </button>
</template>

<style scoped>
button {
  max-width: 100%;
  border-radius: 3px;
  color: var(--accent);
  cursor: pointer;
}
button:hover {
  text-decoration: underline;
}
</style>
