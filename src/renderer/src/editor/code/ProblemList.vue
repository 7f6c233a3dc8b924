<script setup lang="ts" generic="Entry extends { place: string; message: string }">
/** The problems of a text. A click on the place of one asks to go there. */
defineProps<{ problems: readonly Entry[] }>()
defineEmits<{ go: [problem: Entry] }>()
</script>

<template>
  <div class="problems" role="alert" tabindex="0">
    <p v-for="(problem, i) in problems" :key="i">
      <button v-if="problem.place" type="button" class="mono" @click="$emit('go', problem)">{{ problem.place }}</button>
      {{ problem.message }}
    </p>
  </div>
</template>

<style scoped>
.problems {
  flex: none;
  max-height: 140px;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  overflow: auto;
  color: var(--bad);
  overflow-wrap: anywhere;
}
button {
  min-height: 24px;
  margin-right: 4px;
  color: inherit;
  font-weight: 600;
  text-decoration: underline;
}
</style>
