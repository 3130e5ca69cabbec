// Makes each call of placement, once for each of its answers.
import type { Seen } from './seen-refusals.ts';

const REGION = 200;
const NOWHERE = { epoch: 0, sequence: 0 };

export function refusePlacement(seen: Seen): void {
  const none = { epoch: 0, sequence: 0 };
  const say = (witness: number, number: number, ...failed: readonly number[]): void => {
    const opinions = failed.map((node) => ({ node, incarnation: 1, opinion: 'failed' }));
    seen.serve('placement.observe', { witness, number, opinions });
  };
  const promise = (node: number, region: number, epoch: number, isBlank: boolean = true): void => {
    const empty = { last: none, isBlank, heard: none };
    seen.serve('placement.promise', { region, epoch, node, ...empty });
  };
  const move = (to: number, o: { region?: number; acceptLoss?: boolean } = {}): void => {
    seen.serve('placement.move', { region: 103, to, acceptLoss: false, ...o });
  };
  const regions = [{ number: 103, copies: [8, 9, 6] }];
  seen.serve('placement.found', { version: 0, witnesses: [1, 2, 3], regions });
  say(4, 1);
  say(1, 1);
  promise(8, 109, 2);
  promise(7, 103, 2);
  promise(8, 103, 3);
  promise(8, 103, 2);
  promise(9, 103, 2);
  move(8);
  move(7);
  move(6, { region: 109 });
  move(6, { acceptLoss: true });
  move(6);
  move(9);
  for (const witness of [1, 2]) say(witness, 2, 9);
  move(9);
  for (const region of [103, 109]) seen.serve('placement.wiped', { region, epoch: 2, node: 8 });
  seen.serve('placement.wiped', { region: 103, epoch: 2, node: 6 });
  const tail = { node: 8, from: none, to: none };
  seen.serve('placement.lost', { region: 103, epoch: 2, ...tail });
  seen.serve('placement.lost', { region: 103, epoch: 9, ...tail });
  seen.serve('placement.lost', { region: 109, epoch: 2, ...tail });
  const goHome = (node: number, epoch: number, region: number = 103): void => {
    seen.serve('placement.return', { region, epoch, node });
  };
  goHome(8, 2, 109);
  goHome(9, 2);
  goHome(8, 2);
  for (const node of [8, 9, 6]) promise(node, 103, 3);
  goHome(6, 3);
  goHome(6, 3);
  for (const witness of [1, 2]) say(witness, 3, 8);
  goHome(6, 3);
  for (const node of [8, 9, 6]) promise(node, 103, 4);
  refuseLeaving(seen);
  for (const region of [103, 109]) seen.serve('placement.begun', { region, epoch: 4, node: 6 });
  seen.serve('placement.begun', { region: 103, epoch: 4, node: 8 });
  for (const node of [9, 6]) promise(node, 103, 5, false);
  refuseDesertion(seen);
  refuseInGrownPlacement(seen);
  seen.query(0, 'placement.map');
}

/** Node 6 is primary of region 103 in epoch 4, and 8 has failed. */
function refuseLeaving(seen: Seen): void {
  const leave = (to: number, node: number = 6, region: number = 103): void => {
    seen.serve('placement.leave', { region, epoch: 4, node, to });
  };
  leave(9, 6, 109);
  leave(9, 8);
  leave(7);
  leave(6);
  leave(8);
  leave(9);
  leave(9);
}

/** Node 9 is primary of region 103 in epoch 5, and 8 has failed. */
function refuseDesertion(seen: Seen): void {
  const desert = (node: number, epoch: number = 5, region: number = 103): void => {
    seen.serve('placement.deserted', { region, epoch, node });
  };
  desert(6, 5, 109);
  desert(6, 4);
  desert(7);
  desert(9);
  desert(8);
  desert(6);
  desert(6);
}

/** Placement must have the witnesses 1, 2 and 3, and none may have enlisted. */
function refuseInGrownPlacement(seen: Seen): void {
  const running = { copies: [21, 22, 23], epoch: 2, primary: 21, start: NOWHERE, isBegun: true, appointments: [] };
  const beforeAndAfterEnlisting = (): void => {
    seen.query(0, 'placement.since', { after: 0 });
    seen.serve('placement.take', { ...running, number: REGION, search: null });
    seen.serve('placement.recall', { ...running, number: REGION, fence: null });
    seen.serve('placement.hand', { region: REGION + 1, to: 5 });
  };
  beforeAndAfterEnlisting();
  for (const witness of [1, 2, 3])
    seen.serve('placement.enlist', { witness, version: 1, wanted: [1, 2, 3], living: [1, 2, 3] });
  beforeAndAfterEnlisting();
  seen.query(0, 'placement.panels');
  seen.serve('placement.dismiss', { below: 1 });
  const opinions = [22, 24].map((node) => ({ node, incarnation: 1, opinion: 'failed' }));
  for (const witness of [1, 2, 9]) seen.serve('placement.testify', { witness, number: 1_000, opinions });

  const change = (copies: readonly number[], report: object = {}): void =>
    seen.serve('placement.changeCopies', { region: REGION, epoch: 2, node: 21, copies, ...report });
  change([21, 22, 23, 25], { region: REGION + 1 });
  change([21, 22, 23, 25], { epoch: 1 });
  change([22, 23, 25]);
  change([21, 25, 26]);
  change([21, 22, 23, 24]);
  change([21, 22, 23, 25]);
  change([21, 22, 23, 25]);
  seen.serve('placement.hand', { region: REGION, to: 5 });
  seen.serve('placement.follow', { version: 2, above: 900, upTo: 1_000, regions: [], kept: [], replaced: [] });
}
