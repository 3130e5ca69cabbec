// Shows the player's gold, and sells medkits.
import { useLive } from 'bluemarble/react';
import { useState } from 'react';
import { MEDKIT_GOLD } from '../rules/tuning.ts';
import { buyMedkit, type Me } from './net.ts';
import { whyNot } from './why-not.ts';

export function Shop({ me }: { me: Me }) {
  const gold = useLive(me.holdings.mine)?.gold;
  const [problem, setProblem] = useState('');
  return (
    <section className="panel shop">
      <b>{gold ?? '…'} gold</b>
      <button disabled={(gold ?? 0) < MEDKIT_GOLD} onClick={async () => setProblem(whyNot(await buyMedkit(me)))}>
        Medkit for {MEDKIT_GOLD}
      </button>
      {problem && <p role="alert">{problem}</p>}
    </section>
  );
}
