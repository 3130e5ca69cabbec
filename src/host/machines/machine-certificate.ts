// Chooses the certificate that a supervisor shows to other machines: that of its first node that stores data.
//
// `machines.ts` has one. The first node may be drained while the supervisor runs, and nobody renews its certificate then.
import { Certificates, type Credentials } from '../../adapters/node/keys/certificates.ts';
import { StartError } from '../../adapters/node/start-error.ts';

interface MachineOfWorld {
  readonly folder: string;
  readonly world: string;
  /** Returns the node whose certificate is shown now. */
  speaker(): string | undefined;
}

export class MachineCertificate {
  readonly #machine: MachineOfWorld;
  #name: string;
  #certificates: Certificates;

  /** Throws `StartError` if the first node's certificate is missing or unusable. */
  constructor(machine: MachineOfWorld) {
    const { folder, world } = machine;
    this.#machine = machine;
    this.#name = machine.speaker() ?? '';
    this.#certificates = new Certificates({ folder, world, name: this.#name });
  }

  get credentials(): Credentials {
    const { folder, world } = this.#machine;
    const name = this.#machine.speaker() ?? this.#name;
    try {
      if (name !== this.#name) this.#certificates = new Certificates({ folder, world, name });
      this.#name = name;
    } catch (cause) {
      // The node reports its missing certificate. The former one serves until then.
      if (!(cause instanceof StartError)) throw cause;
    }
    return this.#certificates.credentials;
  }
}
