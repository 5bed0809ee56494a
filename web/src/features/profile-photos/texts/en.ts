// English texts of profile pictures. This table defines the keys of all languages.

export const en = {
  upload: "Upload photo",
  remove: "Remove",
  saved: "Photo saved",
  removed: "Photo removed",
  offer: "Add a photo so that your team recognises you.",
  decline: "No photo for now",
  crop: "Crop your photo",
  photo: "Visible part of the photo",
  zoom: "Zoom",
  cropHint: "Drag the photo, or move it with the arrow keys.",
  save: "Save",
  unreadable: "This file can't be read as an image. Choose a JPEG, PNG, GIF or WebP.",
  tooLarge: (mib: number) =>
    `This file is too large, or your storage is full. Choose a JPEG or PNG, or a file of up to ${mib} MB.`,
  noSpace: "There's no storage left for your photo. Delete some of your files, or ask an admin.",
  removeOther: "Remove photo",
  removeOf: (name: string) => `Remove photo of ${name}`,
  removeWarning: "Their initials are shown instead. They can upload another photo.",
};
