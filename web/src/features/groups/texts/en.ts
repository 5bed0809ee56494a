// English texts of the administration of groups. This table defines the keys of all languages.

export const en = {
  lead: "A group notifies several people with one mention, such as @design.",
  create: "New group",
  createAction: "Create",
  find: "Find a group",
  none: "No groups yet.",
  notFound: "No group found.",
  full: (limit: number) => `A team can have up to ${limit} groups. Delete one first.`,
  edit: "Edit",
  editOne: (name: string) => `Edit @${name}`,
  name: "Name",
  description: "Description (optional)",
  save: "Save",
  saved: "Group saved",
  nameTaken: "This name is reserved or already used by a person or group. Choose another one.",
  invalid: (name: number, description: number) =>
    `Enter a name of up to ${name} visible characters, and a description of up to ${description} characters.`,
  gone: "This group or person no longer exists.",
  delete: "Delete",
  deleteOne: (name: string) => `Delete @${name}`,
  deleteWarning:
    "People will no longer be able to mention this group. No accounts or messages will be deleted.",
  findPerson: "Find a person to add or remove",
  nobodyFound: "No one found.",
  add: "Add",
  addOne: (name: string) => `Add ${name}`,
  remove: "Remove",
  removeOne: (name: string) => `Remove ${name}`,
  member: "In the group",
  deactivated: "In the group, but deactivated",
  groupFull: (limit: number) => `A group can have up to ${limit} members. Remove one first.`,
};

export type GroupWords = typeof en;
