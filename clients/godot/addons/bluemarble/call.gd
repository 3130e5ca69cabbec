class_name BlueMarbleCall
extends RefCounted
## The words that describe a call of a world. Generated code uses them.

## Whether a call changes the world.
enum Kind {
	COMMAND,  ## It changes something, so the client repeats it under the same command ID.
	QUERY,  ## It only reads.
}

## The guarantee of a feature.
enum Guarantee { LINEARIZABLE, REGIONAL, TUNABLE, CONVERGENT, EPHEMERAL }

## How many disks must have a regional command before it's answered.
enum Ack {
	DECLARED,  ## As many as its feature declares.
	ONE,  ## One disk. A failover may lose the command.
	QUORUM,  ## Most disks.
	ALL,  ## All disks.
}
