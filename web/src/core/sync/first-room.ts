// Names the room that the first account creates, and that every member joins (ids.rs).

export const FIRST_ROOM = 1;
