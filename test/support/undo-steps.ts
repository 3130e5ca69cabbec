// The steps of `bluemarble world undo` in a staffed world.
import assert from 'node:assert/strict';
import type { CauseOptions } from '../../src/host/staff/undo/cause.ts';
import { investigate } from '../../src/host/staff/undo/investigation.ts';
import { type PlanAction, workOnPlan } from '../../src/host/staff/undo/plan-commands.ts';
import type { Ran, StaffedWorld } from './staffed-world.ts';

export function follow(world: StaffedWorld, request: Partial<CauseOptions>): Promise<Ran> {
  return world.run((...rest) => investigate({ call: 'chest.open', rightful: 0, once: false, ...request }, ...rest));
}

/** Saves a plan, and returns its number. */
export async function draft(world: StaffedWorld, request: Partial<CauseOptions>): Promise<number> {
  const { code, out, err } = await follow(world, request);
  assert.equal(code, 0, err);
  return (JSON.parse(out) as { readonly plan: number }).plan;
}

export function onPlan(world: StaffedWorld, plan: number, request: PlanAction): Promise<Ran> {
  return world.run((...rest) => workOnPlan(plan, request, ...rest));
}

/** Runs `--do` once. */
export function perform(world: StaffedWorld, plan: number): Promise<Ran> {
  return onPlan(world, plan, { kind: 'do', why: 'ticket 9', text: undefined });
}

/** Asks for approval, and returns the staff call that waits. */
export async function propose(world: StaffedWorld, plan: number): Promise<number> {
  const { code, out, err } = await perform(world, plan);
  assert.equal(code, 0, err);
  return (JSON.parse(out) as { readonly waitsFor: number }).waitsFor;
}

/** Has a plan approved, and takes what it says. */
export async function carryOut(world: StaffedWorld, plan: number): Promise<Ran> {
  assert.equal((await world.confirm(await propose(world, plan))).kind, 'done');
  return perform(world, plan);
}
