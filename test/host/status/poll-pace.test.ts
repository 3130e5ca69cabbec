import assert from 'node:assert/strict';
import test from 'node:test';
import { ALERT_POLLS, type PolledView, PollPace } from '../../../src/host/status/poll-pace.ts';

const SECONDS = 60;
const CALM: PolledView = {
  nodes: [{ condition: 'up' }],
  groups: [{ leader: 'global-1' }],
  regions: [{ isSought: false }],
  troubles: [],
  linkFaults: [],
  inHand: undefined,
};

const polls = (pace: PollPace, view: PolledView): number =>
  Array.from({ length: SECONDS }).filter(() => pace.isDue(view)).length;

test('a calm world needs polls only for a while after its start, an event or a new topology', () => {
  const pace = new PollPace();
  assert.equal(polls(pace, CALM), ALERT_POLLS);
  pace.alert();
  assert.equal(polls(pace, CALM), ALERT_POLLS);
  assert.equal(polls(pace, { ...CALM, revision: 2 }), ALERT_POLLS);
});

test('a world is polled each second while anything is wrong or under way', () => {
  const cases: readonly Partial<PolledView>[] = [
    { nodes: [{ condition: 'away' }] },
    { groups: [{ leader: undefined }] },
    { regions: [{ isSought: true }] },
    { troubles: [{ node: 'eu', about: 'clock', text: 'is wrong', times: 1, lastsMs: 0 }] },
    { linkFaults: ['eu is cut off'] },
    { inHand: 'replacing eu' },
    { unfinished: ['eu is draining'] },
  ];
  for (const each of cases) assert.equal(polls(new PollPace(), { ...CALM, ...each }), SECONDS, JSON.stringify(each));
});
