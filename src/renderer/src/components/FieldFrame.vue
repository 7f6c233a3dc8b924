<script setup lang="ts">
/**
 * Wraps a single-line input (the slot) with a label, a border, a unit and an error message. With `bare`, the parent
 * shows the error message instead.
 */
withDefaults(
  defineProps<{
    label: string
    hideLabel?: boolean
    unit?: string | undefined
    problem?: string
    warning?: string
    problemId?: string | undefined
    bare?: boolean
  }>(),
  { unit: undefined, problem: '', warning: '', problemId: undefined },
)
</script>

<template>
  <label class="field">
    <span :class="{ 'sr-only': hideLabel }">{{ label }}</span>
    <span class="text-box" :class="{ wrong: problem }"><slot /><em v-if="unit">{{ unit }}</em></span>
    <span v-if="problem && !bare" :id="problemId" class="problem" role="alert">{{ problem }}</span>
    <span v-else-if="warning && !bare" :id="problemId" class="problem warning" role="status">▲ {{ warning }}</span>
  </label>
</template>

<style scoped>
.field {
  display: block;
  min-width: 0;
}
.field > span:first-child:not(.sr-only) {
  display: block;
  margin-bottom: 5px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
  white-space: nowrap;
}
.text-box {
  display: flex;
  align-items: center;
  gap: 6px;
}
.text-box :slotted(input) {
  flex: 1;
  width: 100%;
  min-width: 0;
  padding: 0;
  border: 0;
  background: none;
  font-weight: 600;
  outline: none;
}
.text-box :slotted(input.mono),
.text-box :slotted(input)::placeholder {
  font-weight: 400;
}
em {
  font-style: normal;
  color: var(--text-3);
  white-space: nowrap;
}
.problem {
  display: block;
  margin-top: 4px;
  font-size: 12px;
  line-height: 16px;
  color: var(--bad);
}
.warning {
  color: var(--warn);
}
</style>
